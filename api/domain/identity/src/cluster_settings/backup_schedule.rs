//! The defaults and limits of the backup schedule.

use bech32::Bech32;
use bech32::primitives::decode::CheckedHrpstring;
use raft_store_core::DAY_SECS;

use super::backup_target;
use super::record::BackupSchedule;
use crate::realms::realm::SettingError;

const MINUTE: u64 = 60;
const HOUR: u64 = 60 * MINUTE;
const MIB: u64 = 1024 * 1024;
/// The length in bytes of the X25519 key in an `age1…` string.
const RECIPIENT_BYTES: usize = 32;

impl BackupSchedule {
    /// The shortest backup interval, ten seconds: short enough to test a schedule.
    pub const MIN_EVERY_SECONDS: u64 = 10;
    /// The longest backup interval, 31 days: a restore applies the whole log since the last backup.
    pub const MAX_EVERY_SECONDS: u64 = 31 * DAY_SECS;
    /// The maximum number of backups kept. Each backup lists the target, including all backups stored there.
    pub const MAX_KEEP: u64 = 10_000;
    /// The longest retention, ten years: longer than any regulation requires. Backups that must be kept permanently are
    /// copied elsewhere.
    pub const MAX_KEEP_FOR_SECONDS: u64 = 3_650 * DAY_SECS;
    /// The longest log shipping interval, one hour: log that was not shipped is lost with the machines.
    pub const MAX_SHIP_LOG_SECONDS: u64 = HOUR;
    /// The smallest log cap. The log must have room for its largest entry.
    pub const MIN_LOG_CAP_BYTES: u64 = MIB;
    /// The largest log cap, 1 TiB: more log than a restore could apply in a day.
    pub const MAX_LOG_CAP_BYTES: u64 = MIB * MIB;
    /// The longest drill interval, 366 days: auditors require at least one drill a year.
    pub const MAX_DRILL_EVERY_SECONDS: u64 = 366 * DAY_SECS;
    /// The maximum number of recipients. Each one enlarges the header of every object that is written.
    pub const MAX_RECIPIENTS: usize = 16;

    /// Creates a schedule without a target, with defaults for all other fields.
    #[must_use]
    pub fn with_defaults() -> Self {
        Self { every_seconds: 86_400, keep: 7, ship_log_seconds: 60, log_cap_bytes: 4 * 1024 * MIB, ..Self::default() }
    }

    /// Validates the schedule and converts its strings to their stored form.
    ///
    /// # Errors
    /// Returns the first invalid field. String values are never echoed, because they may contain a secret.
    pub(super) fn normalise(&mut self) -> Result<(), SettingError> {
        let invalid = |name, requirement: &str| SettingError { name, expected: requirement.to_owned() };
        self.to = backup_target::parse(&self.to).map_err(|requirement| invalid("backup.to", requirement))?;
        if !self.credentials_file.is_empty() {
            let path = backup_target::parse_path(&self.credentials_file);
            self.credentials_file = path.map_err(|requirement| invalid("backup.credentials_file", requirement))?;
        }
        self.recipients =
            parse_recipients(&self.recipients).map_err(|requirement| invalid("backup.recipients", &requirement))?;

        let interval_seconds = u64::from(self.every_seconds);
        check_range(
            "backup.every",
            interval_seconds,
            Self::MIN_EVERY_SECONDS,
            Self::MAX_EVERY_SECONDS,
            format_duration,
        )?;
        check_range("backup.keep", self.keep.into(), 1, Self::MAX_KEEP, |number| number.to_string())?;
        if let Some(keep_for) = self.keep_for_seconds {
            // A retention shorter than the backup interval would keep only the latest backup.
            check_range("backup.keep_for", keep_for, interval_seconds, Self::MAX_KEEP_FOR_SECONDS, format_duration)?;
        }
        if let Some(drill_interval_seconds) = self.drill_every_seconds {
            check_range(
                "backup.drill_every",
                drill_interval_seconds.into(),
                Self::MIN_EVERY_SECONDS,
                Self::MAX_DRILL_EVERY_SECONDS,
                format_duration,
            )?;
        }
        check_range("backup.ship_log", self.ship_log_seconds.into(), 1, Self::MAX_SHIP_LOG_SECONDS, format_duration)?;
        check_range("backup.log_cap", self.log_cap_bytes, Self::MIN_LOG_CAP_BYTES, Self::MAX_LOG_CAP_BYTES, format_size)
    }
}

fn check_range(
    name: &'static str,
    value: u64,
    min: u64,
    max: u64,
    format_value: fn(u64) -> String,
) -> Result<(), SettingError> {
    if (min..=max).contains(&value) {
        return Ok(());
    }
    Err(SettingError {
        name,
        expected: format!("between {} and {}, not {}", format_value(min), format_value(max), format_value(value)),
    })
}

/// Formats a number with the largest unit that divides it.
fn format_with_unit(value: u64, units: &[(u64, &str)]) -> String {
    let unit = units.iter().find(|(unit, _)| value > 0 && value.is_multiple_of(*unit));
    let (unit, name) = unit.or(units.last()).copied().unwrap_or((1, ""));
    let count = value / unit;
    format!("{count} {}", if count == 1 { name.trim_end_matches('s') } else { name })
}

fn format_duration(seconds: u64) -> String {
    format_with_unit(seconds, &[(DAY_SECS, "days"), (HOUR, "hours"), (MINUTE, "minutes"), (1, "seconds")])
}

fn format_size(bytes: u64) -> String {
    format_with_unit(bytes, &[(MIB * MIB, "TiB"), (1024 * MIB, "GiB"), (MIB, "MiB"), (1, "bytes")])
}

/// Parses the public keys: removes whitespace, converts to lower case and drops duplicates.
fn parse_recipients(input: &[String]) -> Result<Vec<String>, String> {
    let mut keys: Vec<String> = Vec::new();
    for (position, key) in (1..).zip(input) {
        let key: String = key.split_whitespace().collect::<String>().to_ascii_lowercase();
        if key.starts_with("age-secret-key-") {
            return Err("public keys (age1…), not private keys: keep the private key secret".to_owned());
        }
        let parsed = CheckedHrpstring::new::<Bech32>(&key).ok();
        if !parsed.is_some_and(|key| key.hrp().as_str() == "age" && key.byte_iter().len() == RECIPIENT_BYTES) {
            return Err(format!("public keys as age-keygen prints them (age1…), but key {position} is invalid"));
        }
        if !keys.contains(&key) {
            keys.push(key);
        }
    }
    if keys.len() > BackupSchedule::MAX_RECIPIENTS {
        return Err(format!("at most {} keys, not {}", BackupSchedule::MAX_RECIPIENTS, keys.len()));
    }
    Ok(keys)
}
