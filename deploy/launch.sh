# Starts torc.jar. deploy/torc and the script of an installed Torc read this file, after they set:
#   jar      the path of torc.jar, with the directory lib beside it
#   options  the path of jvm.options
#   runtime  the directory of Torc's own Java; empty if it has none
# shellcheck shell=bash disable=SC2154

readonly least=25

# The command as the user typed it. If the shell found it on the PATH, $0 has the whole path.
called=$0
[[ $(command -v "${0##*/}" || true) != "$0" ]] || called=${0##*/}

fail() {
  echo "torc: $*" >&2
  exit 1
}

# Prints the major version of a java command, or 0 if it is none. It reads the JDK's release file if there is one,
# because that is faster than a start of Java.
major() {
  local java=$1 version root
  [[ -x $java ]] || { echo 0; return; }
  root=$(dirname "$(dirname "$(readlink -f "$java")")")
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$root/release" 2>/dev/null | head -n 1)
  if [[ -z $version ]]; then
    version=$("$java" -version 2>&1 | sed -n 's/.*version "\([0-9]*\).*/\1/p' | head -n 1)
  fi
  echo "${version:-0}"
}

# Prints the java commands in home directories. Under sudo this includes the home of the user, because partition and
# heal need root.
own_javas() {
  local whose
  for whose in "${HOME:-}" "$(getent passwd "${SUDO_USER:-}" 2>/dev/null | cut -d : -f 6 || true)"; do
    [[ -z $whose ]] || printf '%s\n' "$whose"/.sdkman/candidates/java/*/bin/java "$whose"/.jdks/*/bin/java
  done
}

# Prints the java command to use: TORC_JAVA, else Torc's own one, else JAVA_HOME, else java on the PATH, else the newest
# installed one.
find_java() {
  local java found='' best=0 version own=()
  if [[ -n ${TORC_JAVA:-} ]]; then
    java=$(command -v "$TORC_JAVA" || true)
    (($(major "$java") >= least)) ||
      fail "TORC_JAVA = $TORC_JAVA is not allowed; allowed: a java of version $least or newer"
    echo "$java"
    return
  fi
  for java in "${runtime:-/nonexistent}/bin/java" "${JAVA_HOME:-/nonexistent}/bin/java" "$(command -v java || true)"; do
    if (($(major "$java") >= least)); then
      echo "$java"
      return
    fi
  done
  while IFS= read -r java; do
    own+=("$java")
  done < <(own_javas)
  for java in /usr/lib/jvm/*/bin/java ${own[@]+"${own[@]}"} /Library/Java/JavaVirtualMachines/*/Contents/Home/bin/java; do
    version=$(major "$java")
    if ((version >= least && version >= best)); then
      best=$version found=$java
    fi
  done
  [[ -n $found ]] ||
    fail "no Java $least or newer found. Install one (Debian 13: apt install openjdk-25-jdk-headless;" \
    "elsewhere: https://adoptium.net), or set TORC_JAVA to its bin/java."
  echo "$found"
}

# Prints where the archive of classes is. An installed Torc comes with one for its own Java. Otherwise there is one for
# each java and jar. It also says which code to compile first (.aot). Java refuses such an archive beside an option
# -Xshare.
archive_path() {
  local release kind=jsa
  release=$(dirname "$(dirname "$(readlink -f "$java")")")/release
  local more="${TORC_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}"
  if [[ $'\n'$(<"$options") != *$'\n'-Xshare* && $more != *-Xshare* ]]; then
    kind=aot
  fi
  if [[ $java == "${runtime:-/nonexistent}/bin/java" ]]; then
    echo "${jar%/*}/torc.$kind"
    return
  fi
  echo "${jar%/*}/torc-$({ echo "$java"; cat "$release" 2>/dev/null || true; } | cksum | cut -d ' ' -f 1).$kind"
}

# Makes an archive of loaded classes, which saves a node a third of the work at its start. Nodes also start without it,
# for example if the user may not write beside the jar. If the archive cannot be made, an empty file prevents further
# attempts.
make_archive() {
  [[ -w ${archive%/*} ]] && lacks_archive || return 0
  # A second process waits for the first one instead of making another archive. It waits for at most 60 s, because the
  # first one may have been stopped.
  (! command -v flock >/dev/null || flock -w 60 9 || true; lacks_archive && rehearse) 9<"${archive%/*}" || true
}

lacks_archive() {
  [[ ! -f $archive || $jar -nt $archive ]]
}

# The archive gets no machine code. Java before 25.0.5 would run that on any processor, also on one that lacks its
# instructions (JDK-8388703).
rehearse() {
  local sizes new=$archive.$$ words=(rehearse)
  local output=("-XX:ArchiveClassesAtExit=$new" -XX:TieredStopAtLevel=1)
  if [[ $archive == *.aot ]]; then
    output=("-XX:AOTCacheOutput=$new" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching)
    words+=(--profiles)
  fi
  size_java 1024
  "$java" "${sizes[@]}" "@$options" -Xlog:disable "${output[@]}" -jar "$jar" "${words[@]}" >/dev/null 2>&1 || : >"$new"
  mv -f "$new" "$archive"
}

# If the archive does not match the options, such as another collector in TORC_JAVA_OPTS, Java starts without it. The
# options -Xlog switch off its warnings. By default, code that was not hot in the rehearsal would need 100 to 250 times
# as many calls until it is compiled.
use_archive() {
  [[ -s $archive && ! $jar -nt $archive ]] || return 0
  share=("-Dtorc.class.archive=$archive")
  if [[ $archive == *.aot ]]; then
    share+=("-XX:AOTCache=$archive" -Xlog:aot=off -Xlog:cds=off -XX:+UnlockDiagnosticVMOptions
      -XX:Tier0ProfileDelayFactor=10 -XX:Tier2ProfileDelayFactor=10)
  else
    share+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
  fi
}

# Java reads paths in the encoding of the locale. Without a locale, as under cron, systemd and in containers, that is
# ASCII.
use_unicode() {
  local locale
  [[ $(locale charmap 2>/dev/null || true) == ANSI_X3.4-1968 ]] || return 0
  for locale in C.UTF-8 $(locale -a 2>/dev/null | sed -n '/[uU][tT][fF]-*8/{p;q;}' || true); do
    if [[ $(env LC_ALL="$locale" locale charmap 2>/dev/null) == UTF-8 ]]; then
      export LC_ALL=$locale
      return
    fi
  done
}

# Sets memory to the MiB of this machine, or to the lowest limit of the control groups of this process. The argument is
# the root of the file system. These functions start no program on Linux, because each would delay the node.
machine_memory() {
  local root=${1:-} name number rest controllers group file limit
  memory=1024
  if [[ -r $root/proc/meminfo ]]; then
    while read -r name number rest; do
      [[ $name != MemTotal: ]] || { memory=$((number / 1024)); break; }
    done <"$root/proc/meminfo"
  elif number=$(PATH=$PATH:/usr/sbin:/sbin sysctl -n hw.memsize 2>/dev/null); then
    memory=$((number / 1048576))
  fi
  [[ -r $root/proc/self/cgroup ]] || return 0
  while IFS=: read -r number controllers group; do
    case ,$controllers, in
      ,,) name='' file=memory.max ;;
      *,memory,*) name=/memory file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    # A container may see its own group as the root, whatever the path says.
    group=${group%/}/
    while [[ $group == */* ]]; do
      group=${group%/*} rest=$root/sys/fs/cgroup$name$group/$file
      if [[ -r $rest ]] && read -r limit <"$rest" && [[ $limit =~ ^[0-9]{1,18}$ ]] && ((limit / 1048576 < memory)); then
        memory=$((limit / 1048576))
      fi
    done
  done <"$root/proc/self/cgroup"
}

# Sets written to the value of the key memory in a file. The node refuses a form that is not found here.
memory_in_file() {
  local line key='(^|[{,])[[:space:]]*"?(torc\.)?memory"?[[:space:]]*[=:][[:space:]]*"?([0-9A-Za-z. ]*)'
  [[ -f $1 && -r $1 ]] || return 0
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line == *memory* ]] || continue
    line=${line#$'\xef\xbb\xbf'} line=${line%%#*} line=${line%%//*}
    [[ ! $line =~ $key ]] || written=${BASH_REMATCH[3]}
  done <"$1"
}

# Sets memory to the MiB of the node. As for each key, a flag wins over the environment, and that over the file.
node_memory() {
  local written='' flag='' argument before='' unit size='^ *([0-9]{1,15})(\.([0-9]{1,3}))? *([A-Za-z]*) *$'
  for argument in "$@"; do
    case $before=$argument in
      --config=* | check-config=*) memory_in_file "$argument" ;;
      *=--config=*) memory_in_file "${argument#*=}" ;;
      --set=memory=* | --set=torc.memory=* | *=--set=memory=* | *=--set=torc.memory=*) flag=${argument##*=} ;;
    esac
    before=$argument
  done
  machine_memory
  [[ ${flag:-${TORC_MEMORY:-$written}} =~ $size ]] || return 0
  case ${BASH_REMATCH[4]} in
    '' | [bB] | byte*) unit=1 ;;
    kB | kilo*) unit=1000 ;;
    MB | mega*) unit=1000000 ;;
    GB | giga*) unit=1000000000 ;;
    TB | tera*) unit=1000000000000 ;;
    [kK]*) unit=$((1 << 10)) ;;
    [mM]*) unit=$((1 << 20)) ;;
    [gG]*) unit=$((1 << 30)) ;;
    [tT]*) unit=$((1 << 40)) ;;
    *) return 0 ;;
  esac
  local thousandths=${BASH_REMATCH[3]}000
  memory=$(((10#${BASH_REMATCH[1]} * unit + 10#${thousandths:0:3} * unit / 1000) / 1048576))
}

# Sets sizes to Java's options for a node with so many MiB. The class MemoryPlan has the same formulas.
size_java() {
  local all=$(($1 < 512 ? 512 : $1)) heap pages='' huge_pages=/sys/kernel/mm/transparent_hugepage/enabled
  heap=$(((all - 192) * 5 / 8))
  heap=$((heap < all / 2 ? heap : all / 2))
  heap=$((heap < 31744 ? heap : 31744))
  sizes=("-Xms$((heap < 256 ? heap : 256))m" "-Xmx${heap}m" "-Xmn$((heap / 4 < 128 ? heap / 4 : 128))m"
    "-XX:MaxDirectMemorySize=$((heap / 4))m" "-Dtorc.launch.memory=$1")
  [[ ! -r $huge_pages ]] || read -r pages <"$huge_pages" || true
  [[ $pages != *'[madvise]'* ]] || sizes+=(-XX:+UseTransparentHugePages -Xlog:pagesize=off)
}

# Prints the first word that is no option. It is the command.
command_of() {
  local argument
  for argument in "$@"; do
    [[ $argument == -* ]] || { echo "$argument"; return; }
  done
}

# Replaces the script by Java.
launch() {
  local memory sizes share=() extra=() self_options=("-Dtorc.command=$called")
  [[ -t 1 ]] || self_options+=(-Dpicocli.ansi=false)
  case $(command_of "$@") in
    server | join | replace | restore)
      make_archive
      use_archive
      read -r -a extra <<<"${TORC_JAVA_OPTS:-}"
      node_memory "$@"
      size_java "$memory"
      # All that a node writes is private to its user, also outside of its data directory.
      umask 077
      exec "$java" "${sizes[@]}" "@$options" ${share[@]+"${share[@]}"} "${self_options[@]}" ${extra[@]+"${extra[@]}"} \
        -jar "$jar" "$@"
      ;;
    import | export | backups)
      use_archive
      read -r -a extra <<<"${TORC_JAVA_OPTS:-}"
      exec "$java" -Xmx1g -Xmn64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dtorc.log.level=warn "${self_options[@]}" \
        ${share[@]+"${share[@]}"} ${extra[@]+"${extra[@]}"} -jar "$jar" "$@"
      ;;
    check-config)
      TORC_MEMORY='' node_memory "$@"
      self_options+=("-Dtorc.launch.memory=$memory")
      ;;
    up)
      make_archive
      ;;
  esac
  use_archive
  exec "$java" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${share[@]+"${share[@]}"} \
    "-Dtorc.jvm.options=$options" "${self_options[@]}" -jar "$jar" "$@"
}

use_unicode
java=$(find_java)
archive=$(archive_path)
