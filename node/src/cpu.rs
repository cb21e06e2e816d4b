//! Checks that the CPU supports the instructions that this binary needs.

/// Returns the CPU features that RocksDB's checksums are compiled for (`scripts/cxx.sh`), and whether each is
/// supported.
#[cfg(target_arch = "x86_64")]
fn required_features() -> [(&'static str, bool); 2] {
    [
        ("SSE 4.2", std::arch::is_x86_feature_detected!("sse4.2")),
        ("PCLMULQDQ", std::arch::is_x86_feature_detected!("pclmulqdq")),
    ]
}

#[cfg(not(target_arch = "x86_64"))]
const fn required_features() -> [(&'static str, bool); 0] {
    []
}

/// Checks that this CPU has the features that the store is compiled for.
///
/// # Errors
/// When a feature is missing. Without this check, the first checksum would kill the process with an illegal
/// instruction.
pub fn check() -> anyhow::Result<()> {
    let missing: Vec<&str> =
        required_features().into_iter().filter_map(|(name, is_supported)| (!is_supported).then_some(name)).collect();
    anyhow::ensure!(
        missing.is_empty(),
        "this CPU does not support {}, which Woad requires and every x86-64 server made since 2011 has; in a \
         virtual machine, choose a CPU model that exposes it (`host` or `x86-64-v2-AES`)",
        missing.join(" or ")
    );
    Ok(())
}
