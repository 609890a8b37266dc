# shellcheck shell=bash
# How many jobs ./dev runs at once.

job_mb=2300 # what the compiler needs for the largest file

# available_mb [ROOT]: the memory that the machine and every cgroup of this process, such as a container's, still allow.
available_mb() {
  local root=${1:-} least controllers path base file key limit used
  least=$(awk '$1 == "MemAvailable:" { print int($2 / 1024) }' "$root/proc/meminfo" 2>/dev/null)
  [ -n "$least" ] || return 1
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) base=$root/sys/fs/cgroup file=memory.max key=anon ;;
      *,memory,*) base=$root/sys/fs/cgroup/memory file=memory.limit_in_bytes key=total_rss ;;
      *) continue ;;
    esac
    # In a container, the path may be that of the machine, and only the root of the mount has the limit.
    while :; do
      if limit=$(cat "$base$path/$file" 2>/dev/null) && [[ $limit =~ ^[0-9]{1,18}$ ]]; then
        used=$(sed -n "s/^$key //p" "$base$path/memory.stat" 2>/dev/null)
        limit=$(((limit - ${used:-0}) / 1048576))
        [ "$limit" -ge "$least" ] || least=$limit
      fi
      [[ $path = */* ]] || break
      path=${path%/*}
    done
  done < <(cat "$root/proc/self/cgroup" 2>/dev/null)
  echo "$least"
}

# job_count CORES [ROOT]: one for each core, as far as the memory allows.
job_count() {
  local mb
  mb=$(available_mb "${2:-}") || mb=$(($1 * job_mb))
  echo $((mb < job_mb ? 1 : mb / job_mb < $1 ? mb / job_mb : $1))
}

# describe_first_build JOBS: the CPU minutes are those of GCC 16 on an EPYC at 2.0 GHz, for all plugins.
describe_first_build() {
  local mb
  echo "dev: with $1 jobs on $(nproc) cores, a first build takes about $((39 / $1 + 1)) minutes for ./dev run, and $((71 / $1 + 1)) for ./dev test"
  if mb=$(available_mb) && [ "$mb" -lt $(($1 * job_mb)) ]; then
    echo "dev: a job needs up to $job_mb MB, but only $mb MB are available, so the compiler may be killed" >&2
  fi
}
