//! Validates and parses the value of a single setting.

use raft_store_core::DAY_SECS;
use time::Date;
use time::macros::format_description;
use woad_identity::text;
use woad_settings::source_setting::{SettingType, SourceSetting};
use x509_parser::pem::Pem;
use zeroize::Zeroizing;

use crate::https_url::is_https;
use crate::setting_error::InvalidSettingError;

/// The maximum size of a value in bytes: enough for a certificate chain or a few hundred lines.
const MAX_VALUE_BYTES: usize = 32 * 1024;
/// The maximum length of a line, in characters.
const MAX_LINE_CHARS: usize = 2048;
/// The longest duration, in seconds: ten years.
const MAX_DURATION_SECONDS: u64 = 3650 * DAY_SECS;

/// Validates a value and returns it in its stored form.
pub(crate) fn normalise_value(setting: &SourceSetting, input: &str) -> Result<Zeroizing<String>, InvalidSettingError> {
    let invalid_setting = |reason: &str| InvalidSettingError::new(setting, reason);
    if setting.value_type == SettingType::Xml {
        // Metadata is validated later, with the other settings, when the current time is known.
        return Ok(Zeroizing::new(input.trim_start_matches('\u{feff}').trim().replace("\r\n", "\n")));
    }
    if input.len() > MAX_VALUE_BYTES {
        return Err(invalid_setting("must be at most 32 KiB"));
    }
    if setting.value_type == SettingType::Secret {
        // Strip only the line ending that files end with. Spaces may be part of a password.
        return Ok(Zeroizing::new(input.trim_end_matches(['\r', '\n']).to_owned()));
    }
    let lines: Vec<&str> = input.split(['\r', '\n']).map(text::trim).filter(|line| !line.is_empty()).collect();
    if lines.iter().any(|line| text::validate(&line.replace('\t', " "), 0, MAX_LINE_CHARS).is_err()) {
        return Err(invalid_setting("must consist of lines of at most 2048 characters, without control characters"));
    }
    let joined = lines.join("\n");
    let lower = joined.to_ascii_lowercase();
    let normalised = match setting.value_type {
        SettingType::Switch | SettingType::Number(..) | SettingType::Duration | SettingType::Choice(_)
            if joined.is_empty() =>
        {
            setting.default.to_owned()
        }
        _ if joined.is_empty() => joined,
        SettingType::Lines | SettingType::Secret | SettingType::Xml => joined,
        SettingType::Words => joined.replace(',', " ").split_whitespace().collect::<Vec<_>>().join(" "),
        SettingType::Pem if latest_certificate_expiry(&joined).is_some() => joined,
        SettingType::Pem => {
            return Err(invalid_setting(
                "must be certificates in PEM format, starting at -----BEGIN CERTIFICATE-----, without a key",
            ));
        }
        _ if lines.len() > 1 => return Err(invalid_setting("must be a single line")),
        SettingType::Text => joined,
        SettingType::Url if is_https(&joined) => joined,
        SettingType::Url => return Err(invalid_setting("must be an https URL without a user name or fragment (#)")),
        SettingType::Switch if ["true", "yes", "on"].contains(&lower.as_str()) => "true".to_owned(),
        SettingType::Switch if ["false", "no", "off"].contains(&lower.as_str()) => "false".to_owned(),
        SettingType::Switch => return Err(invalid_setting("must be true or false")),
        SettingType::Number(min, max) => match joined.parse::<u32>() {
            Ok(number) if (min..=max).contains(&number) => number.to_string(),
            _ => return Err(invalid_setting(&format!("must be a whole number from {min} to {max}"))),
        },
        SettingType::Duration => {
            let duration = if lower.bytes().all(|byte| byte.is_ascii_digit()) { format!("{lower}s") } else { lower };
            let is_valid =
                humantime::parse_duration(&duration).is_ok_and(|duration| duration.as_secs() <= MAX_DURATION_SECONDS);
            if is_valid {
                duration
            } else {
                return Err(invalid_setting("must be a duration such as 0, 90s, 5m, 1h or 30d, and at most ten years"));
            }
        }
        SettingType::Date if parse_end_of_day(&joined).is_some() => joined,
        SettingType::Date => return Err(invalid_setting("must be a date such as 2027-12-31")),
        SettingType::Choice(choices) if choices.contains(&lower.as_str()) => lower,
        SettingType::Choice(choices) => return Err(invalid_setting(&format!("must be one of {}", choices.join(", ")))),
    };
    Ok(Zeroizing::new(normalised))
}

/// Parses a date and returns the end of that day, in ms.
pub(crate) fn parse_end_of_day(day: &str) -> Option<u64> {
    let day = Date::parse(day, format_description!("[year]-[month]-[day]")).ok()?;
    u64::try_from(day.next_day()?.midnight().assume_utc().unix_timestamp()).ok()?.checked_mul(1000)
}

/// Returns the latest expiry of the certificates in `pem`, in ms, or `None` if it contains no certificates or anything
/// else.
pub(crate) fn latest_certificate_expiry(pem: &str) -> Option<u64> {
    let expiry_of = |pem: Pem| u64::try_from(pem.parse_x509().ok()?.validity().not_after.timestamp()).ok();
    let expiries: Option<Vec<u64>> = Pem::iter_from_buffer(pem.as_bytes()).map(|pem| expiry_of(pem.ok()?)).collect();
    expiries?.into_iter().max()?.checked_mul(1000)
}
