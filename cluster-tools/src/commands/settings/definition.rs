//! Defines the cluster settings on the command line: their names and the syntax of their values.

use std::fmt::Write as _;
use std::time::Duration;

use serde_json::{Map, Value, json};

use crate::commands::duration_parsers::parse_duration_up_to;
use crate::error::CliError;
use crate::table::format_cell;
use crate::units::DAY_SECS;

/// The key of the backup schedule, so far the only section of the settings.
pub(super) const BACKUP: &str = "backup";
/// A century. The node enforces each setting's own limit.
const MAX_DURATION: Duration = Duration::from_secs(36_500 * DAY_SECS);
/// The similarity (0 to 1) above which a name is suggested, the same as for command names.
const MIN_SIMILARITY: f64 = 0.7;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueKind {
    Text,
    TextList,
    Number,
    Duration,
    Size,
}

#[derive(Debug)]
pub(super) struct ClusterSetting {
    pub(super) name: &'static str,
    /// The name of its field in the API's backup schedule.
    pub(super) field: &'static str,
    kind: ValueKind,
    help: &'static str,
}

const fn define(name: &'static str, field: &'static str, kind: ValueKind, help: &'static str) -> ClusterSetting {
    ClusterSetting { name, field, kind, help }
}

pub(super) const SETTINGS: [ClusterSetting; 9] = [
    define("backup.to", "to", ValueKind::Text, "a directory that all nodes have, or s3://bucket/prefix"),
    define("backup.every", "every_seconds", ValueKind::Duration, "time between full backups; default 1d"),
    define("backup.keep", "keep", ValueKind::Number, "number of backups to keep; default 7"),
    define(
        "backup.keep_for",
        "keep_for_seconds",
        ValueKind::Duration,
        "how long to keep backups; default: only backup.keep applies",
    ),
    define(
        "backup.ship_log",
        "ship_log_seconds",
        ValueKind::Duration,
        "how often to ship new log entries; default 60s",
    ),
    define("backup.log_cap", "log_cap_bytes", ValueKind::Size, "maximum unshipped log on a node; default 4GiB"),
    define("backup.recipients", "recipients", ValueKind::TextList, "additional public keys (age1…) that open backups"),
    define(
        "backup.credentials_file",
        "credentials_file",
        ValueKind::Text,
        "file on every node with the S3 credentials",
    ),
    define(
        "backup.drill_every",
        "drill_every_seconds",
        ValueKind::Duration,
        "time between restore drills; default: none",
    ),
];

/// The target of a name: the whole backup schedule, or one setting.
#[derive(Debug)]
pub(super) enum SettingTarget {
    Schedule,
    Setting(&'static ClusterSetting),
}

/// Renders the list of settings for `--help`.
pub(super) fn render_help() -> String {
    SETTINGS.iter().fold("Settings:".to_owned(), |mut text, setting| {
        // Writing to a string cannot fail.
        let _ = write!(text, "\n  {:23}  {}", setting.name, setting.help);
        text
    })
}

/// Normalises a name, so that spellings such as `backup.keep-for` and `backup.keepFor` match.
fn normalise_name(name: &str) -> String {
    name.trim().chars().filter(|c| !matches!(c, '-' | '_')).collect::<String>().to_ascii_lowercase()
}

/// Finds a setting by name, ignoring letter case. The error repeats only a name that is similar to a known one, because
/// anything else may be a secret.
pub(super) fn find_by_name(name: &str) -> Result<SettingTarget, CliError> {
    let normalised = normalise_name(name);
    if normalised == BACKUP {
        return Ok(SettingTarget::Schedule);
    }
    if let Some(setting) = SETTINGS.iter().find(|setting| normalise_name(setting.name) == normalised) {
        return Ok(SettingTarget::Setting(setting));
    }
    let last_segment = |name: &str| name.rsplit('.').next().unwrap_or_default().to_owned();
    let similarity = |setting: &ClusterSetting| {
        strsim::jaro(&last_segment(&normalised), &last_segment(&normalise_name(setting.name)))
    };
    let nearest = SETTINGS.iter().max_by(|left, right| similarity(left).total_cmp(&similarity(right)));
    let text = match nearest.filter(|setting| similarity(setting) > MIN_SIMILARITY) {
        Some(setting) => format!("there is no setting {}; did you mean {}?", name.escape_default(), setting.name),
        None => {
            format!("there is no such setting; the settings are {}", SETTINGS.map(|setting| setting.name).join(", "))
        }
    };
    Err(CliError::Usage(text))
}

/// Parses `NAME=VALUE` arguments into the body of an update request.
pub(super) fn parse_changes(assignments: &[String]) -> Result<Map<String, Value>, CliError> {
    let mut schedule = Map::new();
    for assignment in assignments {
        let malformed = || CliError::Usage("expected NAME=VALUE, such as backup.keep=7".to_owned());
        let (name, value) = assignment.split_once('=').ok_or_else(malformed)?;
        let SettingTarget::Setting(setting) = find_by_name(name)? else {
            let text = "backup is the whole schedule; set its individual settings, such as backup.to=/srv/backup";
            return Err(CliError::Usage(text.to_owned()));
        };
        if schedule.insert(setting.field.to_owned(), setting.parse(value)?).is_some() {
            return Err(CliError::Usage(format!("{} is given twice", setting.name)));
        }
    }
    Ok(Map::from_iter([(BACKUP.to_owned(), schedule.into())]))
}

impl ClusterSetting {
    /// Returns whether a change in the history refers to this setting by that name.
    pub(super) fn matches_field(&self, name: &str) -> bool {
        name.strip_prefix(BACKUP).and_then(|rest| rest.strip_prefix('.')) == Some(self.field)
    }

    /// Returns the value that resets this setting in a request.
    pub(super) fn reset_value(&self) -> Result<Value, CliError> {
        if self.field == "to" {
            let text = "backup.to has no default; woadctl settings unset backup removes the schedule";
            return Err(CliError::Usage(text.to_owned()));
        }
        Ok(Value::Null)
    }

    fn parse(&self, text: &str) -> Result<Value, CliError> {
        let text = text.trim();
        if text.is_empty() {
            return self.reset_value();
        }
        let invalid = |reason: &str| CliError::Usage(format!("{}: {reason}", self.name));
        Ok(match self.kind {
            ValueKind::Text => text.into(),
            ValueKind::TextList => {
                let texts = text.split(|c: char| c == ',' || c.is_whitespace()).filter(|text| !text.is_empty());
                texts.collect::<Vec<_>>().into()
            }
            ValueKind::Number => text.parse::<u32>().map_err(|_| invalid("expected a whole number such as 7"))?.into(),
            ValueKind::Duration => {
                // Try lower case only as a fallback, because `M` is a month and `m` a minute.
                let time = parse_duration_up_to(MAX_DURATION, text)
                    .or_else(|reason| parse_duration_up_to(MAX_DURATION, &text.to_lowercase()).map_err(|_| reason));
                time.map_err(|reason| invalid(&format!("expected a duration such as 24h or 30 days: {reason}")))?
                    .as_secs()
                    .into()
            }
            ValueKind::Size => {
                parse_size::parse_size(text).map_err(|_| invalid("expected a size such as 4GiB or 4096MB"))?.into()
            }
        })
    }

    /// Formats a value in the syntax that `update` accepts; `-` if there is none.
    pub(super) fn format_value(&self, value: Option<&Value>) -> String {
        let value = value.unwrap_or(&Value::Null);
        match (self.kind, value) {
            (ValueKind::Size, Value::Number(bytes)) => bytes.as_u64().map_or_default(format_size),
            (ValueKind::TextList, Value::Array(texts)) if !texts.is_empty() => {
                texts.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(",")
            }
            // `cell` recognises durations by the name of their field.
            _ => format_cell(&json!({ self.field: value }), self.field),
        }
    }
}

/// Formats bytes in the largest unit that gives a whole number, so that nothing is rounded.
fn format_size(bytes: u64) -> String {
    let units = [("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("GB", 1_000_000_000), ("MB", 1_000_000)];
    let unit = units.iter().find(|(_, unit)| bytes > 0 && bytes.is_multiple_of(*unit));
    unit.map_or_else(|| format!("{bytes} B"), |(name, unit)| format!("{} {name}", bytes / unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_body(line: &str) -> Result<Value, String> {
        let assignments: Vec<String> = line.split('|').map(str::to_owned).collect();
        parse_changes(&assignments).map(|body| body[BACKUP].clone()).map_err(|failure| failure.to_string())
    }

    #[test]
    fn values_are_accepted_in_common_notations() {
        for (line, expected) in [
            ("backup.to=s3://b/woad|backup.keep=7", json!({"to": "s3://b/woad", "keep": 7})),
            ("backup.every=24h", json!({"every_seconds": 86_400})),
            ("Backup.Every= 1 Day ", json!({"every_seconds": 86_400})),
            ("backup.keep_for=30d", json!({"keep_for_seconds": 2_592_000})),
            ("backup.keep-for=30 days", json!({"keep_for_seconds": 2_592_000})),
            ("backup.keepFor=", json!({"keep_for_seconds": null})),
            ("backup.ship_log=1m", json!({"ship_log_seconds": 60})),
            ("backup.drill_every=30d", json!({"drill_every_seconds": 2_592_000})),
            ("backup.log_cap=4GiB", json!({"log_cap_bytes": 4_294_967_296_u64})),
            ("backup.log_cap=4096 mb", json!({"log_cap_bytes": 4_096_000_000_u64})),
            ("backup.recipients=age1a, age1b", json!({"recipients": ["age1a", "age1b"]})),
            ("backup.credentials_file=/etc/a=b", json!({"credentials_file": "/etc/a=b"})),
        ] {
            assert_eq!(parse_body(line), Ok(expected), "{line}");
        }
    }

    #[test]
    fn invalid_changes_are_rejected_with_their_cause() {
        for (line, reason) in [
            ("backup.keep", "expected NAME=VALUE"),
            ("s3://key:s3cret@bucket", "expected NAME=VALUE"),
            ("s3cret=", "there is no such setting; the settings are backup.to, "),
            ("backup.evry=24h", "there is no setting backup.evry; did you mean backup.every?"),
            ("keep=7", "there is no setting keep; did you mean backup.keep?"),
            ("backup=/srv/backup", "such as backup.to=/srv/backup"),
            ("backup.keep=7|backup.Keep=8", "backup.keep is given twice"),
            ("backup.keep=many", "backup.keep: expected a whole number"),
            ("backup.keep=-1", "backup.keep: expected a whole number"),
            ("backup.every=daily", "backup.every: expected a duration such as 24h"),
            ("backup.every=0s", "a whole number of seconds, at least 1"),
            ("backup.every=9999y", "at most 36500 days"),
            ("backup.log_cap=much", "backup.log_cap: expected a size such as 4GiB"),
            ("backup.to=", "backup.to has no default"),
        ] {
            let text = parse_body(line).unwrap_err();
            assert!(text.contains(reason) && !text.contains("s3cret"), "{line}: {text}");
        }
    }

    #[test]
    fn printed_values_can_be_parsed() {
        for (name, value, text) in [
            ("backup.every", json!(5400), "1 hour 30 minutes"),
            ("backup.log_cap", json!(4_u64 << 30), "4 GiB"),
            ("backup.log_cap", json!(4_096_000_000_u64), "4096 MB"),
            ("backup.log_cap", json!(4_096_000_001_u64), "4096000001 B"),
            ("backup.recipients", json!(["age1a", "age1b"]), "age1a,age1b"),
        ] {
            let Ok(SettingTarget::Setting(setting)) = find_by_name(name) else { panic!("{name}") };
            assert_eq!((setting.format_value(Some(&value)).as_str(), setting.parse(text).unwrap()), (text, value));
        }
    }

    #[test]
    fn every_setting_of_the_api_has_a_name() {
        // No `..` here, so that a new field fails to compile until it is added.
        let full_schedule = woad_admin_api::settings::BackupSchedule {
            to: Some(String::new()),
            every_seconds: Some(None),
            keep: Some(None),
            keep_for_seconds: Some(None),
            ship_log_seconds: Some(None),
            log_cap_bytes: Some(None),
            recipients: Some(None),
            credentials_file: Some(None),
            drill_every_seconds: Some(None),
        };
        let full_schedule = serde_json::to_value(full_schedule).unwrap();
        let fields: Vec<&String> = full_schedule.as_object().unwrap().keys().collect();
        assert_eq!(fields, SETTINGS.each_ref().map(|setting| setting.field));
    }
}
