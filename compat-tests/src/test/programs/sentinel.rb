# Ruby's client through Sentinel, as sentinel.js: ruby sentinel.rb PORT...
require 'redis'

$stdout.sync = true
master = Redis.new(url: 'redis://mymaster', sentinels: ARGV.map { |port| { host: '127.0.0.1', port: port } })
while $stdin.gets
  begin
    puts master.info('server')['tcp_port']
  rescue Redis::BaseError
    puts 0
  end
end
