# What .ci/run and .ci/long share. Both read this file first.
# shellcheck shell=bash
export CI=true DEBIAN_FRONTEND=noninteractive
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1

sudo=''
if [[ $(id -u) != 0 ]]; then
  command -v sudo >/dev/null && sudo='sudo -n'
fi

update_lists() {
  $sudo apt-get update -q || echo "$0: apt-get update failed; going on with the lists there are" >&2
}

# A package's service may fail to start in a container. A test that lacks a program names it.
install() {
  $sudo apt-get install -y -q --no-install-recommends "$@" && return
  local package
  for package in "$@"; do
    $sudo apt-get install -y -q --no-install-recommends "$package" ||
      echo "$0: apt-get install $package reported a failure" >&2
  done
}

install_for_system_tests() {
  local missing=()
  command -v npm >/dev/null || { echo "$0: no npm; install Node.js 26 or newer (https://nodejs.org)" >&2; return 1; }
  command -v redis-cli >/dev/null && command -v redis-benchmark >/dev/null || missing+=(redis-tools)
  command -v redis-server >/dev/null || missing+=(redis-server)
  command -v ip >/dev/null || missing+=(iproute2)
  command -v nft >/dev/null || missing+=(nftables)
  command -v haproxy >/dev/null || missing+=(haproxy)
  command -v gcc >/dev/null || missing+=(gcc libc6-dev)
  command -v git >/dev/null || missing+=(git)
  command -v tclsh >/dev/null || missing+=(tcl)
  command -v prometheus-redis-exporter >/dev/null || missing+=(prometheus-redis-exporter)
  command -v prometheus >/dev/null || missing+=(prometheus)
  command -v chromium >/dev/null || missing+=(chromium)
  /usr/bin/python3 -c 'import redis' 2>/dev/null || missing+=(python3-redis)
  /usr/bin/python3 -c 'import django_redis' 2>/dev/null || missing+=(python3-django-redis)
  /usr/bin/python3 -c 'import rq' 2>/dev/null || missing+=(python3-rq)
  /usr/bin/python3 -c 'import celery' 2>/dev/null || missing+=(python3-celery)
  /usr/bin/python3 -c 'import channels_redis' 2>/dev/null || missing+=(python3-channels-redis)
  command -v sidekiq >/dev/null || missing+=(ruby-sidekiq)
  command -v php >/dev/null || missing+=(php-cli)
  php -m 2>/dev/null | grep -qx redis || missing+=(php-redis)
  [[ -e /usr/share/php/Illuminate/Cache/autoload.php ]] || missing+=(php-illuminate-cache)
  [[ -e /usr/share/php/Illuminate/Redis/autoload.php ]] || missing+=(php-illuminate-redis)
  [[ -e /usr/share/php/Illuminate/Queue/autoload.php ]] || missing+=(php-illuminate-queue)
  [[ -e /usr/share/php/Illuminate/Events/autoload.php ]] || missing+=(php-illuminate-events)
  if ((${#missing[@]} > 0)) && command -v apt-get >/dev/null; then
    update_lists
    install "${missing[@]}"
    # Debian starts these on installation; the tests start their own.
    local service
    for service in haproxy redis-server prometheus prometheus-redis-exporter; do
      if [[ " ${missing[*]} " == *" $service "* ]]; then
        $sudo service "$service" stop >/dev/null 2>&1 || true
      fi
    done
  fi
  # Clients that the tests run against Torc, in the versions of the lock file, the tests of Redis, and newer servers.
  npm ci --engine-strict --no-audit --no-fund --prefix compat-tests/src/test/programs &&
    compat-tests/redis-suite/fetch && compat-tests/servers/fetch
}

# A test that CI skips proves nothing.
check_none_skipped() {
  local reports
  mapfile -t reports < <(compgen -G './*/target/surefire-reports'; compgen -G './*/*/target/surefire-reports')
  if grep -r -B 1 -h --include='TEST-*.xml' '<skipped' "${reports[@]}" .ci/beside >&2; then
    echo "$0: the tests above were skipped, which is not allowed in CI" >&2
    return 1
  fi
}

# The build checks the versions of Maven and Java.
require_maven() {
  command -v mvn >/dev/null || { echo "$0: no Maven; install 3.10 or newer (https://maven.apache.org)" >&2; exit 1; }
}

# The checks and the table at the end read the reports of this run only.
remove_reports() {
  rm -rf {.,./*,.ci/beside}/*/target/{surefire-reports,test-times.txt}
}

fuzz_targets() {
  sed -n 's/^  \([A-Z][A-Z0-9_]*\)[,;]$/\L\1/p' compat-tests/src/test/java/dev/torc/compat/fuzz/FuzzTarget.java
}
