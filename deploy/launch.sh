# Starts torc.jar. deploy/torc and the script of an installed Torc read this file, after they set:
#   jar      the path of torc.jar, with the directory lib beside it
#   options  the path of jvm.options
#   runtime  the directory of Torc's own Java; empty if it has none
# shellcheck shell=bash disable=SC2154

readonly least=25
readonly short_run=(-Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)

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
  local real release kind=jsa
  real=$(readlink -f "$java")
  release=$(dirname "$(dirname "$real")")/release
  local more="${TORC_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}"
  if [[ $'\n'$(<"$options") != *$'\n'-Xshare* && $more != *-Xshare* ]]; then
    kind=aot
  fi
  if [[ $java == "${runtime:-/nonexistent}/bin/java" ]]; then
    echo "${jar%/*}/torc.$kind"
    return
  fi
  echo "${jar%/*}/torc-$({ echo "$real"; cat "$release" 2>/dev/null || true; } | cksum | cut -d ' ' -f 1).$kind"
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
  local new=$archive.$$ words=(rehearse)
  local output=("-XX:ArchiveClassesAtExit=$new" -XX:TieredStopAtLevel=1)
  if [[ $archive == *.aot ]]; then
    output=("-XX:AOTCacheOutput=$new" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching)
    words+=(--profiles)
  fi
  "$java" -Xmx512m "@$options" -Xlog:disable "${output[@]}" -jar "$jar" "${words[@]}" >/dev/null 2>&1 || : >"$new"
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

# Prints the options that size Java for a node with these arguments. The user's options are for the node's Java: here
# they might start an agent twice, or print a log among the options. The archive of classes takes longer to load than
# it would save.
java_sizes() (
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  exec "$java" "${short_run[@]}" -Xlog:disable -XX:+DisplayVMOutputToStderr -jar "$jar" java-options "$@"
)

# Prints the first word that is no option. It is the command.
command_of() {
  local argument
  for argument in "$@"; do
    [[ $argument == -* ]] || { echo "$argument"; return; }
  done
}

# Replaces the script by Java.
launch() {
  local printed sizes share=() extra=() self_options=("-Dtorc.command=$called")
  [[ -t 1 ]] || self_options+=(-Dpicocli.ansi=false)
  case $(command_of "$@") in
    server | join | replace | restore)
      make_archive
      use_archive
      read -r -a extra <<<"${TORC_JAVA_OPTS:-}"
      printed=$(java_sizes "$@")
      read -r -a sizes <<<"$printed"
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
    up)
      make_archive
      ;;
  esac
  use_archive
  exec "$java" "${short_run[@]}" ${share[@]+"${share[@]}"} "-Dtorc.jvm.options=$options" "${self_options[@]}" \
    -jar "$jar" "$@"
}

use_unicode
java=$(find_java)
archive=$(archive_path)
