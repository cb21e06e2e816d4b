//! Masks personal data in a support bundle. Anything that could identify a user is replaced with a placeholder that is
//! the same throughout the bundle and means nothing outside it.

use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, MatchKind};
use regex::{Captures, Regex};
use serde_json::{Map, Value};

/// The log fields that contain no personal data, apart from what [`SENSITIVE_PATTERNS`] finds in them. The values of
/// all other fields are replaced entirely, so a new field is treated as personal until it is listed here.
const SAFE_LOG_FIELDS: [&str; 62] = [
    "@type",
    "address",
    "agreement",
    "alg",
    "backup",
    "because",
    "category",
    "chain",
    "cluster",
    "code",
    "condition",
    "detail",
    "error",
    "fault",
    "file",
    "folder",
    "from",
    "grant_type",
    "id",
    "index",
    "kid",
    "kind",
    "leader",
    "level",
    "log_level",
    "message",
    "method",
    "name",
    "names",
    "node",
    "outcome",
    "part",
    "path",
    "peer_address",
    "phase",
    "place",
    "plan",
    "realm",
    "reason",
    "reasons",
    "refusal",
    "request_id",
    "route",
    "serial",
    "signal",
    "socket",
    "source",
    "span",
    "state",
    "status",
    "table",
    "target",
    "task",
    "text",
    "timestamp",
    "to",
    "version",
    "vo",
    "what",
    "why",
    "resource",
    "remedy",
];
/// The response fields that identify users. The others hold settings and statistics.
const PERSONAL_RESPONSE_FIELDS: [&str; 4] = ["by", "changed_by", "support_mail", "username"];
/// The log fields that hold a user's name, which may then also appear in other text.
const USER_NAME_FIELDS: [&str; 4] = ["username", "user", "email", "holder"];
/// The log fields that hold an account, as an object with an ID and a name.
const ACCOUNT_FIELDS: [&str; 2] = ["account", "previousAccount"];
/// Shorter names are not searched for in other text, because they would match too often.
const MIN_NAME_CHARS: usize = 3;

/// Matches personal data and credentials in any text: IP addresses, certificate names, tokens, passwords in URLs and
/// email addresses.
static SENSITIVE_PATTERNS: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let patterns = [
        // Passwords in URLs.
        r"(?:[^\s/:@]+):(?:[^\s/@]+)@",
        // Email addresses.
        r"[\w.+%-]+@[\w-]+(?:\.[\w-]+)*",
        // Distinguished names, in OpenSSL and RFC 4514 format.
        r"(?:/(?:DC|C|O|OU|CN|L|ST)=[^/\n\x22]+){2,}",
        r"\b(?:CN|DC|OU|O|C)=[^,\n\x22]+(?:,\s*(?:CN|DC|OU|O|C|L|ST)=[^,\n\x22]+)*",
        // Tokens.
        r"\beyJ[\w-]+(?:\.[\w-]*)*",
        r"\b[A-Za-z0-9_-]{40,}\b",
        // IP addresses.
        r"\b\d{1,3}(?:\.\d{1,3}){3}\b",
        r"\b(?:[0-9a-fA-F]{1,4}:){3,7}[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{1,4})*",
        r"\b[0-9a-fA-F]{1,4}(?::[0-9a-fA-F]{1,4})*::(?:[0-9a-fA-F]{1,4}(?::[0-9a-fA-F]{1,4})*)?",
    ];
    Regex::new(&patterns.join("|")).ok()
});
/// Matches `name=value` in plain-text log lines.
static KEY_VALUE_PATTERN: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r#"\b([a-z_]+)=("(?:[^"\\]|\\.)*"|[^\s"]+)"#).ok());

/// Replaces personal data with placeholders that are consistent within one bundle.
#[derive(Default)]
pub(super) struct Masker {
    placeholders: HashMap<String, String>,
    /// The masked values that are names of users.
    user_names: BTreeSet<String>,
    /// The addresses of the cluster's own nodes, which are not masked.
    node_addresses: BTreeSet<String>,
}

impl Masker {
    /// Creates a masker that leaves the addresses of the nodes in this status unmasked.
    pub(super) fn from_status(status: &Value) -> Self {
        let members = status.get("members").and_then(Value::as_array).into_iter().flatten();
        let addresses = members.filter_map(|member| member.get("peer_address")?.as_str());
        let hosts = addresses.map(|address| address.rsplit_once(':').map_or(address, |(host, _)| host));
        let node_hosts = hosts.map(|host| host.trim_matches(['[', ']']).to_owned());
        let well_known = ["0.0.0.0", "127.0.0.1", "::", "::1"].map(str::to_owned);
        Self { node_addresses: node_hosts.chain(well_known).collect(), ..Self::default() }
    }

    fn placeholder_for(&mut self, text: &str) -> String {
        let next = self.placeholders.len() + 1;
        self.placeholders.entry(text.to_owned()).or_insert_with(|| format!("masked-{next}")).clone()
    }

    /// Masks the entire value of a field.
    fn mask_field(&mut self, name: &str, text: &str) -> String {
        if USER_NAME_FIELDS.contains(&name) {
            self.user_names.insert(text.to_owned());
        }
        self.placeholder_for(text)
    }

    /// Replaces every pattern match in a text with its placeholder.
    pub(super) fn mask_text(&mut self, text: &str) -> String {
        // Without the patterns nothing can be masked, so return nothing.
        let Some(patterns) = SENSITIVE_PATTERNS.as_ref() else { return String::new() };
        let replaced = patterns.replace_all(text, |matched: &Captures<'_>| {
            let matched = matched.get(0).map_or("", |matched| matched.as_str());
            if self.node_addresses.contains(matched) { matched.to_owned() } else { self.placeholder_for(matched) }
        });
        replaced.into_owned()
    }

    /// Masks a node's response.
    pub(super) fn mask_response(&mut self, value: &Value) -> Value {
        self.mask_value(value, &|name| !PERSONAL_RESPONSE_FIELDS.contains(&name))
    }

    fn mask_value(&mut self, value: &Value, is_safe: &impl Fn(&str) -> bool) -> Value {
        match value {
            Value::String(text) => self.mask_text(text).into(),
            Value::Array(parts) => parts.iter().map(|part| self.mask_value(part, is_safe)).collect(),
            Value::Object(parts) => {
                let masked = parts.iter().map(|(name, part)| {
                    let masked = match part {
                        Value::Object(_) if ACCOUNT_FIELDS.contains(&name.as_str()) => self.mask_account(part),
                        Value::String(text) if !is_safe(name) && !text.is_empty() => self.mask_field(name, text).into(),
                        Value::Array(_) if !is_safe(name) => self.placeholder_for(&part.to_string()).into(),
                        part => self.mask_value(part, is_safe),
                    };
                    (name.clone(), masked)
                });
                masked.collect::<Map<_, _>>().into()
            }
            other => other.clone(),
        }
    }

    fn mask_account(&mut self, account: &Value) -> Value {
        self.user_names.extend(account.get("name").and_then(Value::as_str).map(str::to_owned));
        self.mask_value(account, &|name| name == "uuid")
    }

    /// Masks a log line in JSON or plain-text format. Audit events are JSON in both.
    pub(super) fn mask_log_line(&mut self, line: &str) -> String {
        let (before, rest) = line.split_at(line.find('{').unwrap_or(0));
        if let Ok(value @ Value::Object(_)) = serde_json::from_str(rest) {
            return self.mask_text(before)
                + &self.mask_value(&value, &|name| SAFE_LOG_FIELDS.contains(&name)).to_string();
        }
        let Some(fields) = KEY_VALUE_PATTERN.as_ref() else { return String::new() };
        let masked = fields.replace_all(line, |captures: &Captures<'_>| {
            let capture_text = |group| captures.get(group).map_or("", |part| part.as_str());
            let name = capture_text(1);
            let value = capture_text(2);
            if SAFE_LOG_FIELDS.contains(&name) {
                capture_text(0).to_owned()
            } else {
                format!("{name}={}", self.mask_field(name, value.trim_matches('"')))
            }
        });
        self.mask_text(&masked)
    }

    /// Masks the logged reason of a failed request: a message followed by fields as `, name: value`.
    pub(super) fn mask_reason(&mut self, reason: &str) -> String {
        let mut parts: Vec<String> = Vec::new();
        let mut personal: Option<(String, String)> = None;
        let format_masked = |masker: &mut Self, (name, value): (String, String)| {
            format!("{name}: {}", masker.mask_field(&name, value.trim_matches('"')))
        };
        for part in reason.split(", ") {
            let field =
                part.split_once(": ").filter(|(name, _)| name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_'));
            if let (None, Some((_, value))) = (field, &mut personal) {
                // The value itself contains a comma.
                value.extend([", ", part]);
                continue;
            }
            parts.extend(personal.take().map(|field| format_masked(self, field)));
            match field.filter(|(name, _)| !SAFE_LOG_FIELDS.contains(name)) {
                Some((name, value)) => personal = Some((name.to_owned(), value.to_owned())),
                None => parts.push(self.mask_text(part)),
            }
        }
        parts.extend(personal.map(|field| format_masked(self, field)));
        parts.join(", ")
    }

    /// Masks the known user names in a second pass, because a name from one line's field may appear in another line's
    /// message.
    pub(super) fn mask_known_names(&self, text: &str) -> String {
        let is_long_enough = |name: &&String| name.chars().count() >= MIN_NAME_CHARS;
        let names: Vec<&String> = self.user_names.iter().filter(is_long_enough).collect();
        let finder = AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(&names);
        // Without the matcher no name can be masked, so return nothing.
        let Ok(finder) = finder else { return String::new() };
        let is_in_word = |ch: Option<char>| ch.is_some_and(char::is_alphanumeric);
        let mut out = String::with_capacity(text.len());
        finder.replace_all_with(text, &mut out, |matched, name, out| {
            let before = text.get(..matched.start()).and_then(|before| before.chars().next_back());
            let after = text.get(matched.end()..).and_then(|after| after.chars().next());
            let id = self.placeholders.get(name).filter(|_| !is_in_word(before) && !is_in_word(after));
            out.push_str(id.map_or(name, String::as_str));
            true
        });
        out
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn user_has_the_same_placeholder_in_every_line_and_format() {
        let mut masker = Masker::from_status(&json!({ "members": [{ "peer_address": "10.0.0.1:7443" }] }));
        let line = r#"{"level":"INFO","username":"alice","client_id":"wiki","peer":"192.0.2.7","message":"token issued to 10.0.0.1"}"#;
        let event: Value = serde_json::from_str(&masker.mask_log_line(line)).unwrap();
        assert_eq!(event["message"], "token issued to 10.0.0.1");
        let alice = event["username"].as_str().unwrap().to_owned();
        let text = masker
            .mask_log_line(r#"2027-01-01T10:11:12Z INFO woad: rejected username="alice" route=/token reason=expired"#);
        assert_eq!(
            text,
            format!("2027-01-01T10:11:12Z INFO woad: rejected username={alice} route=/token reason=expired")
        );
        assert_eq!(
            masker.mask_reason("rejected, reason: expired, username: alice"),
            format!("rejected, reason: expired, username: {alice}")
        );
        assert_eq!(
            masker.mask_known_names("`alice` is there, malice is not"),
            format!("`{alice}` is there, malice is not")
        );
    }

    #[test]
    fn users_in_the_audit_log_are_masked_in_either_format() {
        let event = r#"{"@type":"AccountDisabledEvent","principal":"root","message":"Account alice disabled","account":{"uuid":"01a2935b-7292-739d-8299-ff4b487e400e","name":"alice"}}"#;
        for line in [event.to_owned(), format!("2027-01-01T10:11:12Z INFO woad::audit: {event}")] {
            let mut masker = Masker::default();
            let masked = masker.mask_log_line(&line);
            let masked = masker.mask_known_names(&masked);
            assert!(!masked.contains("alice") && !masked.contains("root"), "{masked}");
            assert!(masked.contains("AccountDisabledEvent") && masked.contains("ff4b487e400e"), "{masked}");
        }
    }

    #[test]
    fn personal_data_and_credentials_are_found_in_any_text() {
        let mut masker = Masker::default();
        for text in [
            "to ann.doe@example.org now",
            "/DC=org/DC=grid/CN=Ann Doe",
            "CN=Ann Doe,O=Grid",
            "from 192.0.2.7 there",
            "from 2001:db8::7 there",
            "s3://Ann:Doe@bucket/x",
            "Bearer eyJhbGciOi.eyJzdWIi.c2ln",
            "0123456789abcdefghijklmnopqrstuvwxyz-ABCDE",
        ] {
            let masked = masker.mask_text(text);
            assert!(masked.contains("masked-"), "{masked}");
            let unmasked_part =
                ["ann", "Doe", "192.0", "db8", "eyJ", "abcdef"].iter().find(|part| masked.contains(*part));
            assert_eq!(unmasked_part, None, "{masked}");
        }
        let harmless_text = "woad::access 2027-01-01T10:11:12.123Z 127.0.0.1:8443 /v1/realms/{realm} 01a2935b-7292-739d-8299-ff4b487e400e";
        assert_eq!(Masker::from_status(&Value::Null).mask_text(harmless_text), harmless_text);
    }
}
