//! Measures the machine's load and the resource usage of individual processes.

use std::fs::read_to_string;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::Context as _;

/// Linux counts CPU time in hundredths of a second (`USER_HZ`).
const TICKS_PER_SECOND: f64 = 100.0;
/// If other processes use more than this share of the machine, the results are invalid.
const MAX_FOREIGN_SHARE: f64 = 0.05;

/// Returns the number of CPUs that this process may use.
pub(crate) fn available_cpus() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Returns the one-minute load average.
pub(crate) fn load_average() -> f64 {
    let text = read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().and_then(|field| field.parse().ok()).unwrap_or(f64::NAN)
}

/// Describes the CPU model, the kernel version without its vendor suffix, and whether the machine is virtual.
pub(crate) fn description() -> String {
    let cpu = read_to_string("/proc/cpuinfo").unwrap_or_default();
    let cpu_field = |name: &str| cpu.lines().find_map(|line| Some(line.strip_prefix(name)?.split_once(": ")?.1));
    let kernel = read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    let kernel: Vec<&str> = kernel.split('.').take(2).collect();
    let is_virtual = cpu_field("flags").is_some_and(|flags| flags.split(' ').any(|flag| flag == "hypervisor"));
    let machine = if is_virtual { ", virtual machine" } else { "" };
    format!(
        "{} × {}, Linux {}{machine}",
        available_cpus(),
        cpu_field("model name").unwrap_or("unknown processor"),
        kernel.join(".")
    )
}

/// Pins this process's only thread to one CPU, so that it does not compete with the server; `None` unpins it. Has no
/// effect without `taskset` or with a single CPU.
pub(crate) fn pin_self(cpu: Option<usize>) {
    let list = cpu.map_or_else(|| format!("0-{}", total_cpus() - 1), |cpu| cpu.to_string());
    let pid = std::process::id().to_string();
    // If pinning is not possible, the results say so: the server and the load then share CPUs.
    let _ = Command::new("taskset").args(["-cp", &list, &pid]).output();
}

/// Returns whether the server and the load generator can each have their own CPU.
pub(crate) fn can_pin() -> bool {
    total_cpus() > 1 && Command::new("taskset").arg("--version").output().is_ok()
}

pub(crate) fn total_cpus() -> usize {
    let text = read_to_string("/proc/cpuinfo").unwrap_or_default();
    text.lines().filter(|line| line.starts_with("processor")).count().max(1)
}

/// The CPU time of a process and of the children that it has waited for.
#[derive(Clone, Copy, Debug)]
struct ProcessTime {
    own: Duration,
    children: Duration,
}

fn process_time(pid: u32) -> Option<ProcessTime> {
    let text = read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The command name, in parentheses, may contain anything; utime is the 12th field after it.
    let fields: Vec<&str> = text.rsplit_once(')')?.1.split_whitespace().collect();
    let ticks_at = |index: usize| fields.get(index)?.parse::<f64>().ok();
    let cpu_time_at =
        |index: usize| Some(Duration::from_secs_f64((ticks_at(index)? + ticks_at(index + 1)?) / TICKS_PER_SECOND));
    Some(ProcessTime { own: cpu_time_at(11)?, children: cpu_time_at(13)? })
}

/// Returns the CPU time that a process has used.
pub(crate) fn cpu_time(pid: u32) -> Duration {
    process_time(pid).map_or_default(|time| time.own)
}

/// The CPU time of each thread of a process. It is exact to the nanosecond, while [`cpu_time`] counts in ticks of 10 ms.
pub(crate) struct ThreadTimes(std::collections::BTreeMap<std::ffi::OsString, u64>);

impl ThreadTimes {
    pub(crate) fn capture(pid: u32) -> anyhow::Result<Self> {
        let read_thread = |thread: std::fs::DirEntry| {
            let nanos = read_to_string(thread.path().join("schedstat")).ok()?.split(' ').next()?.parse().ok()?;
            Some((thread.file_name(), nanos))
        };
        let times = Self(std::fs::read_dir(format!("/proc/{pid}/task"))?.flatten().filter_map(read_thread).collect());
        anyhow::ensure!(!times.0.is_empty(), "cannot read /proc/{pid}/task/*/schedstat");
        Ok(times)
    }

    /// Returns the CPU time since an earlier sample, of the threads that still exist.
    pub(crate) fn since(&self, before: &Self) -> Duration {
        let used = self.0.iter().map(|(thread, nanos)| nanos.saturating_sub(*before.0.get(thread).unwrap_or(&0)));
        Duration::from_nanos(used.sum())
    }
}

/// Reads a memory field of `/proc/PID/status`, in MiB.
pub(crate) fn memory_mib(pid: u32, line: &str) -> anyhow::Result<f64> {
    let text = read_to_string(format!("/proc/{pid}/status"))?;
    let field_value = text.lines().find_map(|value| value.strip_prefix(line)?.strip_prefix(':'));
    let kib: f64 = field_value
        .and_then(|rest| rest.split_whitespace().next()?.parse().ok())
        .context("cannot read the memory usage")?;
    Ok(kib / 1024.0)
}

/// Resets `VmHWM`, so that it reports the peak memory since this call.
pub(crate) fn reset_peak_memory(pid: u32) -> anyhow::Result<()> {
    Ok(std::fs::write(format!("/proc/{pid}/clear_refs"), "5")?)
}

/// Returns the machine's total busy CPU time so far, including ours.
pub(crate) fn total_busy_time() -> Option<Duration> {
    let text = read_to_string("/proc/stat").ok()?;
    let fields: Vec<f64> =
        text.lines().next()?.split_whitespace().skip(1).filter_map(|field| field.parse().ok()).collect();
    // user nice system idle iowait irq softirq steal
    let ticks: f64 =
        fields.iter().take(8).enumerate().filter(|(index, _)| *index != 3 && *index != 4).map(|(_, value)| value).sum();
    Some(Duration::from_secs_f64(ticks / TICKS_PER_SECOND))
}

/// Monitors whether other processes used the machine during a benchmark.
pub(crate) struct MachineMonitor {
    load_before: f64,
    started: Instant,
    busy_at_start: Option<Duration>,
}

/// The machine's load during a benchmark.
pub(crate) struct MachineLoad {
    pub(crate) load_before: f64,
    pub(crate) load_after: f64,
    /// The share of total CPU time used by processes other than this one and its children.
    pub(crate) foreign_share: f64,
    pub(crate) valid: bool,
}

impl MachineMonitor {
    pub(crate) fn start() -> Self {
        Self { load_before: load_average(), started: Instant::now(), busy_at_start: total_busy_time() }
    }

    /// Returns the observed load. Call it only after every child process has been waited for.
    pub(crate) fn stop(&self) -> MachineLoad {
        let benchmark_time = process_time(std::process::id()).map_or_default(|time| time.own + time.children);
        let total =
            total_busy_time().zip(self.busy_at_start).map_or_default(|(now, before)| now.saturating_sub(before));
        let cpus = u32::try_from(total_cpus()).unwrap_or(1);
        let share = total.saturating_sub(benchmark_time).as_secs_f64() / (self.started.elapsed() * cpus).as_secs_f64();
        MachineLoad {
            load_before: self.load_before,
            load_after: load_average(),
            foreign_share: share,
            valid: share <= MAX_FOREIGN_SHARE,
        }
    }
}
