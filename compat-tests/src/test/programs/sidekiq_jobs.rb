# Sidekiq: ruby sidekiq_jobs.rb JOBS PORT PORT
#
# The ports are the client ports of two nodes that stay up. The program prints its lines as bull.js does. Each node has
# workers in a process of their own, with the command line of Sidekiq.
require 'sidekiq'
require 'sidekiq/api'
require 'json'
require 'tempfile'

JOBS = Integer(ENV['SIDEKIQ_JOBS'] ||= ARGV.shift)
FAILING = [1, JOBS / 5 + 1].freeze
PATIENCE = 480
RUNS = ENV['RUNS'] || Tempfile.create('sidekiq').path
Redis.silence_deprecations = true
REDIS = { url: "redis://127.0.0.1:#{ENV['PORT'] || ARGV[0]}/0", timeout: 30, reconnect_attempts: 5 }.freeze
Sidekiq.configure_client { |config| config.redis = REDIS }
Sidekiq.configure_server do |config|
  config.redis = REDIS
  config.logger.level = Logger::ERROR
  config.options[:poll_interval_average] = 1
end

# Notes each run in a file, which all processes share.
class Greeting
  include Sidekiq::Job
  sidekiq_options retry: 3
  sidekiq_retry_in { 0 }

  def perform(number)
    File.write(RUNS, "#{number}\n", mode: 'a')
    raise 'the first attempt fails, as it should' if FAILING.include?(number) && runs[number] == 1
  end
end

def await(what)
  deadline = Process.clock_gettime(Process::CLOCK_MONOTONIC) + PATIENCE
  until yield
    raise "#{what}: not within #{PATIENCE} s" if Process.clock_gettime(Process::CLOCK_MONOTONIC) > deadline

    sleep 0.2
  end
end

def runs
  File.readlines(RUNS).map(&:to_i).tally
end

# Of each 100 jobs, one is for later, one is pushed alone, and the others together.
def push(numbers)
  numbers.each_slice(100) do |later, alone, *others|
    Greeting.perform_in(1, later)
    Greeting.perform_async(alone)
    Sidekiq::Client.push_bulk('class' => Greeting, 'args' => others.map { |number| [number] })
  end
end

def finish
  await('the jobs run') { runs.then { |times| times.size == JOBS && FAILING.all? { |number| times[number] > 1 } } }
  await('all queues are empty') do
    [Sidekiq::Queue.new, Sidekiq::RetrySet.new, Sidekiq::ScheduledSet.new].all? { |set| set.size.zero? }
  end
  await('the processes report their state') { Sidekiq::ProcessSet.new.size == ARGV.size }
  { 'jobs' => runs.size, 'repeated' => runs.select { |_, times| times > 1 }.keys.sort }
end

unless Sidekiq.server?
  $stdout.sync = true
  workers = ARGV.map do |port|
    spawn({ 'PORT' => port, 'RUNS' => RUNS }, 'sidekiq', '-r', File.expand_path(__FILE__), '-c', '12', out: :err)
  end
  at_exit do
    Process.kill('KILL', *workers)
    File.delete(RUNS)
  end
  push(0...JOBS / 5)
  await('the first jobs run') { runs.size > JOBS / 10 }
  puts 'half'
  $stdin.gets
  push(JOBS / 5...JOBS / 5 + 200)
  puts 'busy'
  push(JOBS / 5 + 200...JOBS)
  puts JSON.generate(finish)
end
