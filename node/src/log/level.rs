//! Parses log levels.

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::LevelFilter;

/// The level of log targets that the text does not list.
const DEFAULT_LEVEL: LevelFilter = LevelFilter::INFO;
/// openraft is very verbose at `info`, so it is capped at this level unless it is listed.
const OPENRAFT_CAP: (&str, LevelFilter) = ("openraft", LevelFilter::WARN);

/// An invalid log level. Only levels are accepted, because the logger would treat any other word as a target name and
/// silence all other targets.
#[derive(Debug, thiserror::Error)]
pub enum LogLevelError {
    /// The text contains no level.
    #[error(
        "no level is given: use error, warn, info, debug or trace, or levels by target such as info,raft_store=debug"
    )]
    Empty,
    /// A comma-separated part is neither a level nor `target=level`.
    #[error(
        "`{0}` is not a log level: use error, warn, info, debug or trace, or levels by target such as \
        info,raft_store=debug"
    )]
    Unknown(String),
}

/// Parses a level, or levels by log target, into a filter.
///
/// # Errors
/// When the text is empty or contains an invalid part.
pub fn parse_filter(text: &str) -> Result<EnvFilter, LogLevelError> {
    let mut default_level = None;
    let mut targets: Vec<(String, LevelFilter)> = Vec::new();
    for directive in text.split(',').map(str::trim).filter(|directive| !directive.is_empty()) {
        let unknown_level = || LogLevelError::Unknown(directive.escape_debug().to_string());
        match directive.split_once('=') {
            None => default_level = Some(parse_level(directive).ok_or_else(unknown_level)?),
            Some((name, text)) if is_target_name(name.trim()) => {
                // Crate names are written with hyphens, but log targets use underscores.
                targets.push((name.trim().replace('-', "_"), parse_level(text.trim()).ok_or_else(unknown_level)?));
            }
            Some(_) => return Err(unknown_level()),
        }
    }
    if default_level.is_none() && targets.is_empty() {
        return Err(LogLevelError::Empty);
    }
    let default_level = default_level.unwrap_or(DEFAULT_LEVEL);
    if !targets.iter().any(|(name, _)| name.starts_with(OPENRAFT_CAP.0)) {
        targets.push((OPENRAFT_CAP.0.to_owned(), OPENRAFT_CAP.1.min(default_level)));
    }
    let targets = targets.iter().map(|(name, level)| format!("{name}={level}"));
    let directives: Vec<String> = targets.chain([default_level.to_string()]).collect();
    EnvFilter::builder().parse(directives.join(",")).map_err(|_| LogLevelError::Unknown(text.to_owned()))
}

fn parse_level(text: &str) -> Option<LevelFilter> {
    // The name that syslog and Python use.
    if text.eq_ignore_ascii_case("warning") {
        return Some(LevelFilter::WARN);
    }
    // The parser would read an empty string as `error`.
    text.parse().ok().filter(|_| !text.is_empty())
}

/// Returns whether the text is a valid log target: a crate or one of its modules.
fn is_target_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b':' | b'-'))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the filter's directives, sorted.
    fn parse_directives(text: &str) -> Result<Vec<String>, String> {
        let filter = parse_filter(text).map_err(|error| error.to_string())?.to_string();
        let mut directives: Vec<String> = filter.split(',').map(str::to_owned).collect();
        directives.sort();
        Ok(directives)
    }

    #[test]
    fn levels_apply_per_target_and_unlisted_targets_are_still_logged() {
        for (text, directives) in [
            ("info", &["info", "openraft=warn"][..]),
            ("WARN", &["openraft=warn", "warn"]),
            ("warning", &["openraft=warn", "warn"]),
            ("info, raft_store=debug,", &["info", "openraft=warn", "raft_store=debug"]),
            ("raft-store=Debug", &["info", "openraft=warn", "raft_store=debug"]),
            ("error,openraft::engine=trace", &["error", "openraft::engine=trace"]),
            ("error", &["error", "openraft=error"]),
            ("off", &["off", "openraft=off"]),
        ] {
            assert_eq!(parse_directives(text).unwrap(), directives, "{text}");
        }
    }

    #[test]
    fn unknown_level_is_rejected_and_named() {
        for (text, reason) in [
            ("inof", "`inof` is not a log level"),
            ("info.", "`info.` is not a log level"),
            ("none", "`none` is not a log level"),
            ("verbose", "`verbose` is not a log level"),
            ("info;raft_store=debug", "`info;raft_store=debug` is not a log level"),
            ("info,raft_store=loud", "`raft_store=loud` is not a log level"),
            ("info,raft_store=", "`raft_store=` is not a log level"),
            ("info,=debug", "`=debug` is not a log level"),
            ("info,[request]=debug", "`[request]=debug` is not a log level"),
            ("\u{3400}=info", "`\u{3400}=info` is not a log level"),
            ("", "no level is given"),
            (" ,", "no level is given"),
        ] {
            let message = parse_directives(text).unwrap_err();
            assert!(message.starts_with(reason) && message.contains("trace"), "{text}: {message}");
        }
    }
}
