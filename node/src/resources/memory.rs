//! The memory limit and memory use of this process.

use std::fs;
use std::path::{Path, PathBuf};

/// Larger values mean that there is no limit, because cgroup v1 has no keyword for that.
const UNLIMITED: u64 = 1 << 60;

/// Returns the number of bytes that this process may use: the machine's memory, or a lower limit of its control groups
/// (v1 or v2).
#[must_use]
pub fn memory_limit() -> u64 {
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let machine = fs::read_to_string("/proc/meminfo").ok().and_then(|text| parse_kib_field(&text, "MemTotal:"));
    let limits = limit_files(&groups).into_iter().filter_map(|file| fs::read_to_string(file).ok()?.trim().parse().ok());
    limits.chain(machine).filter(|bytes| *bytes < UNLIMITED).min().unwrap_or(UNLIMITED)
}

/// Returns the anonymous resident memory of this process in bytes, which excludes pages that the kernel could reload
/// from files.
#[must_use]
pub fn memory_used() -> Option<u64> {
    parse_kib_field(&fs::read_to_string("/proc/self/status").ok()?, "RssAnon:")
}

/// Returns the files that may hold a limit, for the control group and all its ancestors.
fn limit_files(groups: &str) -> Vec<PathBuf> {
    let mut out = Vec::new();
    for line in groups.lines() {
        let mut fields = line.splitn(3, ':').skip(1);
        let (Some(controllers), Some(path)) = (fields.next(), fields.next()) else { continue };
        let (roots, name): (&[&str], &str) = match controllers {
            "" => (&["/sys/fs/cgroup", "/sys/fs/cgroup/unified"], "memory.max"),
            list if list.split(',').any(|controller| controller == "memory") => {
                (&["/sys/fs/cgroup/memory"], "memory.limit_in_bytes")
            }
            _ => continue,
        };
        for root in roots {
            let group = Path::new(root).join(path.trim_start_matches('/'));
            let ancestors = group.ancestors().take_while(|ancestor| ancestor.starts_with(root));
            out.extend(ancestors.map(|ancestor| ancestor.join(name)));
        }
    }
    out
}

/// Parses the value of a line such as `MemTotal: 24 kB` into bytes.
fn parse_kib_field(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()?.checked_mul(1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limit_may_come_from_the_cgroup_or_any_ancestor() {
        let limit_paths =
            |groups| limit_files(groups).iter().map(|file| file.display().to_string()).collect::<Vec<_>>();
        assert_eq!(
            limit_paths("5:cpu:/\n4:memory:/a/b\n"),
            ["/sys/fs/cgroup/memory/a/b", "/sys/fs/cgroup/memory/a", "/sys/fs/cgroup/memory"]
                .map(|dir| format!("{dir}/memory.limit_in_bytes"))
        );
        assert_eq!(limit_paths("0::/a\n").first().map(String::as_str), Some("/sys/fs/cgroup/a/memory.max"));
        assert!(limit_paths("garbage\n\n:::").iter().all(|file| file.starts_with("/sys/fs/cgroup")));
    }

    #[test]
    fn memory_use_is_below_the_limit() {
        assert_eq!(parse_kib_field("VmRSS:\t 1 kB\nRssAnon:\t   52 kB\n", "RssAnon:"), Some(52 * 1024));
        assert_eq!(parse_kib_field("RssAnon: many", "RssAnon:"), None);
        let used = memory_used().unwrap();
        assert!(used > 0 && used < memory_limit(), "{used}");
    }
}
