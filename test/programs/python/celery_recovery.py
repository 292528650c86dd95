"""Does what a Celery worker does after the visibility timeout, which is one hour: it requeues unacknowledged jobs."""

from kombu import Connection

from driver import REDIS_URL

with Connection(REDIS_URL, transport_options={"visibility_timeout": 0}) as connection:
    channel = connection.default_channel
    # The lock of a worker that has crashed would have expired by then.
    channel.client.delete(channel.unacked_mutex_key)
    count = channel.client.hlen(channel.unacked_key)
    channel.qos.restore_visible(num=count + 1)
    print(count)
