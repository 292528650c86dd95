# The Sidekiq load of `npm run bench`: `ruby sidekiq_rate.rb PORT JOBS`. It adds the jobs to a new queue, lets
# one Sidekiq process with the default concurrency complete them, and prints how many seconds both took.
require 'securerandom'
require 'set'
require 'sidekiq/cli'

JOBS_PER_BULK = 200
PORT, JOBS = ARGV.map { |argument| Integer(argument) }
QUEUE = SecureRandom.hex(4)
COMPLETED = Thread::Queue.new

class Job
  include Sidekiq::Worker
  sidekiq_options queue: QUEUE

  def perform(number)
    COMPLETED << number
  end
end

def now
  Process.clock_gettime(Process::CLOCK_MONOTONIC)
end

def report_when_completed(started_at)
  numbers = Set.new
  numbers << COMPLETED.pop while numbers.size < JOBS
  puts now - started_at
  $stdout.flush
  # An orderly shutdown would wait for the timeouts of the idle threads.
  exit!(0)
end

Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
Sidekiq.configure_server do |config|
  config.redis = { url: "redis://127.0.0.1:#{PORT}" }
  config.logger.level = Logger::WARN
  # The threads begin to take jobs when this hook has returned.
  config.on(:startup) do
    started_at = now
    JOBS.times.each_slice(JOBS_PER_BULK) { |numbers| Job.perform_bulk(numbers.zip) }
    Thread.new { report_when_completed(started_at) }
  end
end

# Sidekiq requires the file of the application, which is already running.
$LOADED_FEATURES << File.realpath(__FILE__)
Sidekiq::CLI.instance.parse(['--require', File.realpath(__FILE__), '--queue', QUEUE])
Sidekiq::CLI.instance.run
