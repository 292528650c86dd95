# How it talks to the test: see ../README.md.
require 'sidekiq'

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
redis = { url: ENV.fetch('SIDEKIQ_URL') { "redis://127.0.0.1:#{ENV.fetch('REDIS_PORT')}" } }
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server { |config| config.redis = redis }

class Job
  include Sidekiq::Worker

  def perform(number, _payload)
    $stdout.write("@done #{number}\n")
  end
end

unless Sidekiq.server?
  payload = 'x' * Integer(ENV.fetch('PAYLOAD_BYTES', '0'))
  $stdin.each_line do |line|
    number = Integer(line)
    number % 10 == 1 ? Job.perform_in(1, number, payload) : Job.perform_async(number, payload)
    puts '@ok '
  rescue StandardError => e
    puts "@failed #{e.inspect}"
  end
end
