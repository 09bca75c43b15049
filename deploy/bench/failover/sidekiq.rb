# Sidekiq, for failover.js. Run by ruby, it adds the jobs.
require 'sidekiq'

$stdout.sync = true
Redis.silence_deprecations = true
SENTINELS = ENV['SENTINELS'].split(',').map { |port| { host: '127.0.0.1', port: port } }
Sidekiq.redis = { url: 'redis://mymaster', sentinels: SENTINELS, timeout: 2 }
Sidekiq.logger = Logger.new(nil)

# Prints its number.
class Numbered
  include Sidekiq::Job

  def perform(job)
    print "ran #{job}\n"
  end
end

(1..).each do |job|
  break if Sidekiq.server? || File.exist?(ENV['STOP'])

  sleep 0.02
  print "added #{job}\n" if Numbered.perform_async(job)
rescue Redis::BaseError
  next
end
