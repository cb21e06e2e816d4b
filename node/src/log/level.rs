//! Parses log levels.

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::LevelFilter;

/// The level of log targets that the text does not list.
const REST: LevelFilter = LevelFilter::INFO;
/// openraft is very verbose at `info`, so it is capped at this level unless it is listed.
const OPENRAFT: (&str, LevelFilter) = ("openraft", LevelFilter::WARN);

/// An invalid log level. Only levels are accepted, because the logger would treat any other word as a target name and
/// silence all other targets.
#[derive(Debug, thiserror::Error)]
pub enum LevelError {
    /// The text contains no level.
    #[error("no level is given: use error, warn, info, debug or trace, or levels by target such as info,raft_store=debug")]
    Empty,
    /// A comma-separated part is neither a level nor `target=level`.
    #[error("`{0}` is not a log level: use error, warn, info, debug or trace, or levels by target such as \
        info,raft_store=debug")]
    Unknown(String),
}

/// Parses a level, or levels by log target, into a filter.
///
/// # Errors
/// When the text is empty or contains an invalid part.
pub fn filter(text: &str) -> Result<EnvFilter, LevelError> {
    let (mut all, mut parts): (_, Vec<(String, LevelFilter)>) = (None, Vec::new());
    for written in text.split(',').map(str::trim).filter(|written| !written.is_empty()) {
        let unknown = || LevelError::Unknown(written.escape_debug().to_string());
        match written.split_once('=') {
            None => all = Some(level(written).ok_or_else(unknown)?),
            Some((name, text)) if is_name(name.trim()) => {
                // Crate names are written with hyphens, but log targets use underscores.
                parts.push((name.trim().replace('-', "_"), level(text.trim()).ok_or_else(unknown)?));
            }
            Some(_) => return Err(unknown()),
        }
    }
    if all.is_none() && parts.is_empty() {
        return Err(LevelError::Empty);
    }
    let all = all.unwrap_or(REST);
    if !parts.iter().any(|(name, _)| name.starts_with(OPENRAFT.0)) {
        parts.push((OPENRAFT.0.to_owned(), OPENRAFT.1.min(all)));
    }
    let parts = parts.iter().map(|(name, level)| format!("{name}={level}"));
    let directives: Vec<String> = parts.chain([all.to_string()]).collect();
    EnvFilter::builder().parse(directives.join(",")).map_err(|_| LevelError::Unknown(text.to_owned()))
}

fn level(text: &str) -> Option<LevelFilter> {
    // The name that syslog and Python use.
    if text.eq_ignore_ascii_case("warning") {
        return Some(LevelFilter::WARN);
    }
    // The parser would read an empty string as `error`.
    text.parse().ok().filter(|_| !text.is_empty())
}

/// Returns whether the text is a valid log target: a crate or one of its modules.
fn is_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b':' | b'-'))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the filter's directives, sorted.
    fn read(text: &str) -> Result<Vec<String>, String> {
        let filter = filter(text).map_err(|error| error.to_string())?.to_string();
        let mut directives: Vec<String> = filter.split(',').map(str::to_owned).collect();
        directives.sort();
        Ok(directives)
    }

    #[test]
    fn levels_are_taken_by_part_and_what_is_not_named_is_still_heard() {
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
            assert_eq!(read(text).unwrap(), directives, "{text}");
        }
    }

    #[test]
    fn a_word_that_is_no_level_is_refused_by_name() {
        for (text, why) in [
            ("inof", "`inof` is no level"),
            ("info.", "`info.` is no level"),
            ("none", "`none` is no level"),
            ("verbose", "`verbose` is no level"),
            ("info;raft_store=debug", "`info;raft_store=debug` is no level"),
            ("info,raft_store=loud", "`raft_store=loud` is no level"),
            ("info,raft_store=", "`raft_store=` is no level"),
            ("info,=debug", "`=debug` is no level"),
            ("info,[request]=debug", "`[request]=debug` is no level"),
            ("\u{3400}=info", "`\u{3400}=info` is no level"),
            ("", "names no level"),
            (" ,", "names no level"),
        ] {
            let told = read(text).unwrap_err();
            assert!(told.starts_with(why) && told.contains("trace"), "{text}: {told}");
        }
    }
}
