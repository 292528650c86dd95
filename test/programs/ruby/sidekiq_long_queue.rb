# The Sidekiq of test/memory/job-queues.test.ts. For each line of input, it adds the jobs below that number.
require 'sidekiq'

PAYLOAD_BYTES = 16 * 1024

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
redis = { url: "redis://127.0.0.1:#{ENV.fetch('REDIS_PORT')}" }
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server do |config|
  config.redis = redis
  config.logger.level = Logger::WARN
end

def payload_of(number)
  ''.ljust(PAYLOAD_BYTES, "#{number} ")
end

class Job
  include Sidekiq::Worker

  def perform(number, payload)
    $stdout.write(payload == payload_of(number) ? "@done #{number}\n" : "@failed job #{number} is damaged\n")
  end
end

unless Sidekiq.server?
  added = 0
  $stdin.each_line do |line|
    numbers = added...Integer(line)
    Job.perform_bulk(numbers.map { |number| [number, payload_of(number)] })
    added = numbers.end
    puts '@ok '
  end
end
