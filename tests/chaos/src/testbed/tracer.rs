//! Injects faults into the system calls of a running node, by attaching strace.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};

/// Attaching to a process with about thirty threads takes some time.
const ATTACH_TIMEOUT: Duration = Duration::from_secs(5);

/// An strace process that stays attached until this is dropped.
pub(crate) struct SyscallTracer {
    child: Child,
    log: PathBuf,
}

impl SyscallTracer {
    /// Traces the given system calls (`fdatasync,fsync`) and injects `injection` (`error=EIO:when=3`) into them.
    ///
    /// # Errors
    /// When strace fails to attach.
    pub(crate) fn attach(dir: &Path, process_id: u32, calls: &str, injection: &str) -> Result<Self> {
        let log = dir.join(format!("strace-{process_id}"));
        let _ = std::fs::remove_file(&log);
        let child = Command::new("strace")
            .args(["-f", "-qq", "-e", &format!("trace={calls}"), "-e", &format!("inject={calls}:{injection}"), "-o"])
            .arg(&log)
            .args(["-p", &process_id.to_string()])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .context("cannot run strace")?;
        let tracer = Self { child, log };
        let start = Instant::now();
        while !is_traced(process_id) {
            if start.elapsed() > ATTACH_TIMEOUT {
                bail!("strace failed to attach to process {process_id}");
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        Ok(tracer)
    }

    /// Stops tracing a process that was killed. An orderly detach from a dying process can hang forever.
    pub(crate) fn kill(mut self) {
        let _ = self.child.kill();
    }

    /// Returns whether a traced call has started. It need not have returned.
    pub(crate) fn has_seen_call(&self) -> bool {
        std::fs::read(&self.log).is_ok_and(|log| log.contains(&b'('))
    }

    /// Returns the number of calls into which a fault has been injected so far.
    pub(crate) fn injection_count(&self) -> usize {
        let log = std::fs::read(&self.log).unwrap_or_default();
        let log = String::from_utf8_lossy(&log);
        log.lines().filter(|line| line.contains("(INJECTED)") || line.contains("(DELAYED)")).count()
    }
}

/// Returns whether every thread of a process is being traced.
fn is_traced(process_id: u32) -> bool {
    let Ok(threads) = std::fs::read_dir(format!("/proc/{process_id}/task")) else { return true };
    threads.filter_map(Result::ok).all(|thread| {
        let status = std::fs::read_to_string(thread.path().join("status")).unwrap_or_default();
        status.lines().all(|line| line.strip_prefix("TracerPid:").is_none_or(|pid| pid.trim() != "0"))
    })
}

impl Drop for SyscallTracer {
    fn drop(&mut self) {
        // SIGTERM makes strace detach, and the traced process keeps running.
        if let Some(pid) = i32::try_from(self.child.id()).ok().and_then(rustix::process::Pid::from_raw) {
            let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
        }
        let _ = self.child.wait();
    }
}
