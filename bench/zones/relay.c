/*
 * The network between zones: `relay ZONES DELAY_US`. It is written in C because the timers of Node.js count
 * whole milliseconds, and because it shares the cores with the servers that are measured.
 *
 * Each zone is a network namespace that has only a loopback interface. The relay makes a port of one zone
 * available under the same number in the other zones, with a delay in each direction, and in the namespace
 * in which it was started, without a delay. It does not limit its buffers, because the clients of the
 * benchmark wait for their replies.
 *
 * Its first line of output has the file descriptors of the namespaces. It then answers one command at a
 * time, and exits when its input ends:
 *
 *     publish ZONE PORT    prints "ok"
 *     held                 prints the mean time for which it has held data between zones, in nanoseconds
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
  ZONES_MAX = 8,
  /* The benchmark needs a few hundred. */
  DESCRIPTORS_MAX = 4096,
  EVENTS_MAX = 256,
  READ_BYTES_MAX = 256 * 1024,
  /* Data may leave this much early, so that one wake-up serves several connections. */
  EARLY_NS = 50 * 1000,
  SECOND_NS = 1000 * 1000 * 1000,
};

/* A chunk without bytes stands for the end of the connection. */
struct chunk {
  struct chunk *next;
  int64_t arrived_ns;
  size_t length, sent;
  char bytes[];
};

struct endpoint {
  int64_t delay_ns;
  /* A listener has the port and the zone of its server. */
  int port, zone;
  /* A connection has the descriptor of its other half, and the data that waits to be sent. */
  int peer;
  bool is_full, has_ended;
  struct chunk *first, *last;
};

static struct endpoint endpoints[DESCRIPTORS_MAX];
/* The namespace after those of the zones is the one in which the relay was started. */
static int namespaces[ZONES_MAX + 1];
static int zones, poller, highest_descriptor;
static int64_t delay_ns, held_ns, held_chunks;

static int checked(int result, const char *action) {
  if (result >= 0) return result;
  fprintf(stderr, "the relay cannot %s: %s\n", action, strerror(errno));
  exit(1);
}

static int64_t nanoseconds(struct timespec time) { return (int64_t)time.tv_sec * SECOND_NS + time.tv_nsec; }

static int64_t now_ns(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return nanoseconds(time);
}

static void enable(int descriptor, int level, int option) {
  checked(setsockopt(descriptor, level, option, &(int){1}, sizeof(int)), "set an option of a socket");
}

static struct sockaddr_in loopback(int port) {
  return (struct sockaddr_in){
      .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int current_namespace(void) {
  return checked(open("/proc/self/ns/net", O_RDONLY), "open its network namespace");
}

static int create_zone(void) {
  checked(unshare(CLONE_NEWNET), "create a network namespace, which needs root");
  int control = checked(socket(AF_INET, SOCK_DGRAM, 0), "create a socket");
  struct ifreq request = {.ifr_name = "lo", .ifr_flags = IFF_UP};
  checked(ioctl(control, SIOCSIFFLAGS, &request), "enable the loopback interface of a zone");
  close(control);
  return current_namespace();
}

/* A socket stays in the namespace in which it was created. */
static int socket_in(int zone) {
  checked(setns(namespaces[zone], CLONE_NEWNET), "enter a network namespace");
  return checked(socket(AF_INET, SOCK_STREAM, 0), "create a socket");
}

static void watch(int descriptor, uint32_t events, struct endpoint endpoint) {
  errno = EMFILE;
  checked(DESCRIPTORS_MAX - 1 - descriptor, "take another connection");
  endpoints[descriptor] = endpoint;
  if (descriptor > highest_descriptor) highest_descriptor = descriptor;
  struct epoll_event event = {.events = events, .data.fd = descriptor};
  checked(epoll_ctl(poller, EPOLL_CTL_ADD, descriptor, &event), "watch a socket");
}

static void publish(int zone, int port) {
  struct sockaddr_in address = loopback(port);
  for (int other = 0; other <= zones; other++) {
    if (other == zone) continue;
    int listener = socket_in(other);
    enable(listener, SOL_SOCKET, SO_REUSEADDR);
    checked(bind(listener, (struct sockaddr *)&address, sizeof address), "bind a port");
    checked(listen(listener, SOMAXCONN), "listen");
    int64_t delay = other == zones ? 0 : delay_ns;
    watch(listener, EPOLLIN, (struct endpoint){.delay_ns = delay, .port = port, .zone = zone});
  }
}

static void accept_from(int listener) {
  struct endpoint *route = &endpoints[listener];
  struct sockaddr_in address = loopback(route->port);
  int pair[] = {checked(accept(listener, nullptr, nullptr), "accept a connection"), socket_in(route->zone)};
  bool is_connected = connect(pair[1], (struct sockaddr *)&address, sizeof address) == 0;
  for (int side = 0; side < 2; side++) {
    if (!is_connected) {
      close(pair[side]);
      continue;
    }
    enable(pair[side], IPPROTO_TCP, TCP_NODELAY);
    enable(pair[side], SOL_SOCKET, SO_TIMESTAMPNS);
    struct endpoint half = {.delay_ns = route->delay_ns, .peer = pair[1 - side]};
    watch(pair[side], EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, half);
  }
}

/* The kernel's timestamp keeps the time that the relay needs to wake up out of the delay. */
static int64_t arrival_ns(struct msghdr *message) {
  struct cmsghdr *header = CMSG_FIRSTHDR(message);
  int64_t age_ns = 0;
  if (header != nullptr && header->cmsg_type == SCM_TIMESTAMPNS) {
    struct timespec stamp;
    memcpy(&stamp, CMSG_DATA(header), sizeof stamp);
    age_ns = now_ns(CLOCK_REALTIME) - nanoseconds(stamp);
  }
  return now_ns(CLOCK_MONOTONIC) - (age_ns > 0 ? age_ns : 0);
}

static void enqueue(struct endpoint *to, const char *bytes, size_t length, int64_t arrived_ns) {
  struct chunk *chunk = malloc(sizeof *chunk + length);
  checked(chunk == nullptr ? -1 : 0, "allocate memory");
  *chunk = (struct chunk){.arrived_ns = arrived_ns, .length = length};
  memcpy(chunk->bytes, bytes, length);
  if (to->first == nullptr) to->first = chunk;
  else to->last->next = chunk;
  to->last = chunk;
}

static void receive(int descriptor, bool is_closing) {
  static char bytes[READ_BYTES_MAX];
  struct endpoint *from = &endpoints[descriptor];
  while (!from->has_ended) {
    alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct timespec))];
    struct iovec buffer = {bytes, sizeof bytes};
    struct msghdr message = {
        .msg_iov = &buffer, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
    ssize_t length = recvmsg(descriptor, &message, MSG_DONTWAIT);
    if (length < 0 && errno == EAGAIN) return;
    from->has_ended = length <= 0;
    if (from->has_ended) enqueue(&endpoints[from->peer], bytes, 0, now_ns(CLOCK_MONOTONIC));
    else enqueue(&endpoints[from->peer], bytes, length, arrival_ns(&message));
    if (length < READ_BYTES_MAX && !is_closing) return;
  }
}

static void drop_first(struct endpoint *endpoint) {
  struct chunk *chunk = endpoint->first;
  endpoint->first = chunk->next;
  free(chunk);
}

static void disconnect(int descriptor) {
  while (endpoints[descriptor].first != nullptr) drop_first(&endpoints[descriptor]);
  close(descriptor);
}

/* Sends what is due, and returns the time at which more is due. */
static int64_t deliver(int descriptor) {
  struct endpoint *to = &endpoints[descriptor];
  while (to->first != nullptr && !to->is_full) {
    struct chunk *chunk = to->first;
    int64_t now = now_ns(CLOCK_MONOTONIC), due_ns = chunk->arrived_ns + to->delay_ns - EARLY_NS / 2;
    if (due_ns - EARLY_NS / 2 > now) return due_ns;
    if (chunk->length == 0) {
      disconnect(to->peer);
      disconnect(descriptor);
      break;
    }
    size_t rest = chunk->length - chunk->sent;
    ssize_t sent = send(descriptor, chunk->bytes + chunk->sent, rest, MSG_DONTWAIT | MSG_NOSIGNAL);
    to->is_full = sent < 0 && errno == EAGAIN;
    if (sent > 0) chunk->sent += sent;
    if (to->is_full || (sent > 0 && chunk->sent < chunk->length)) continue;
    if (to->delay_ns > 0) {
      held_ns += now - chunk->arrived_ns;
      held_chunks++;
    }
    /* After an error, the next read ends the connection. */
    drop_first(to);
  }
  return INT64_MAX;
}

static void obey(void) {
  char line[64];
  int zone, port;
  if (fgets(line, sizeof line, stdin) == nullptr) exit(0);
  if (sscanf(line, "publish %d %d", &zone, &port) == 2 && zone >= 0 && zone < zones) {
    publish(zone, port);
    puts("ok");
  } else {
    errno = EINVAL;
    checked(strcmp(line, "held\n") == 0 ? 0 : -1, "understand a command");
    printf("%lld\n", (long long)(held_chunks == 0 ? 0 : held_ns / held_chunks));
  }
}

static void serve(void) {
  int64_t next_ns = INT64_MAX;
  for (;;) {
    struct epoll_event events[EVENTS_MAX];
    int64_t wait_ns = next_ns - now_ns(CLOCK_MONOTONIC);
    if (wait_ns < 0) wait_ns = 0;
    struct timespec timeout = {wait_ns / SECOND_NS, wait_ns % SECOND_NS};
    int count = epoll_pwait2(poller, events, EVENTS_MAX, next_ns == INT64_MAX ? nullptr : &timeout, nullptr);
    if (count < 0 && errno != EINTR) checked(count, "wait for events");
    for (int index = 0; index < count; index++) {
      int descriptor = events[index].data.fd;
      uint32_t kinds = events[index].events;
      bool is_closing = kinds & (EPOLLRDHUP | EPOLLHUP | EPOLLERR);
      if (descriptor == STDIN_FILENO) obey();
      else if (endpoints[descriptor].port != 0) accept_from(descriptor);
      else if (is_closing || kinds & EPOLLIN) receive(descriptor, is_closing);
      if (is_closing || kinds & EPOLLOUT) endpoints[descriptor].is_full = false;
    }
    next_ns = INT64_MAX;
    for (int descriptor = 0; descriptor <= highest_descriptor; descriptor++) {
      int64_t due_ns = deliver(descriptor);
      if (due_ns < next_ns) next_ns = due_ns;
    }
  }
}

int main(int count, char **arguments) {
  if (count != 3 || (zones = atoi(arguments[1])) < 1 || zones > ZONES_MAX) {
    fputs("usage: relay ZONES DELAY_US\n", stderr);
    return 2;
  }
  delay_ns = atoll(arguments[2]) * 1000;
  /* A network does not wait for a core. If this is not permitted, the measured delay shows the effect. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  prctl(PR_SET_TIMERSLACK, 1);
  setlinebuf(stdout);
  namespaces[zones] = current_namespace();
  for (int zone = 0; zone < zones; zone++) namespaces[zone] = create_zone();
  for (int zone = 0; zone < zones; zone++) printf("%d%c", namespaces[zone], zone == zones - 1 ? '\n' : ' ');
  poller = checked(epoll_create1(0), "create an epoll instance");
  watch(STDIN_FILENO, EPOLLIN, (struct endpoint){});
  serve();
}
