//! Masks personal data in a support bundle. Anything that could identify a user is replaced with a placeholder that is
//! the same throughout the bundle and means nothing outside it.

use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, MatchKind};
use regex::{Captures, Regex};
use serde_json::{Map, Value};

/// The log fields that contain no personal data, apart from what [`PATTERNS`] finds in them. The values of all other
/// fields are replaced entirely, so a new field is treated as personal until it is listed here.
const PLAIN: [&str; 62] = [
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
const PERSONAL: [&str; 4] = ["by", "changed_by", "support_mail", "username"];
/// The log fields that hold a user's name, which may then also appear in other text.
const PEOPLE: [&str; 4] = ["username", "user", "email", "holder"];
/// The log fields that hold an account, as an object with an ID and a name.
const ACCOUNTS: [&str; 2] = ["account", "previousAccount"];
/// Shorter names are not searched for in other text, because they would match too often.
const SHORTEST: usize = 3;

/// Matches personal data and credentials in any text: IP addresses, certificate names, tokens, passwords in URLs and
/// email addresses.
static PATTERNS: LazyLock<Option<Regex>> = LazyLock::new(|| {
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
static FIELDS: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r#"\b([a-z_]+)=("(?:[^"\\]|\\.)*"|[^\s"]+)"#).ok());

/// Replaces personal data with placeholders that are consistent within one bundle.
#[derive(Default)]
pub(super) struct Masks {
    ids: HashMap<String, String>,
    /// The masked values that are names of users.
    people: BTreeSet<String>,
    /// The addresses of the cluster's own nodes, which are not masked.
    own: BTreeSet<String>,
}

impl Masks {
    /// Creates a masker that leaves the addresses of the nodes in this status unmasked.
    pub(super) fn of(status: &Value) -> Self {
        let members = status.get("members").and_then(Value::as_array).into_iter().flatten();
        let addresses = members.filter_map(|member| member.get("peer_address")?.as_str());
        let hosts = addresses.map(|address| address.rsplit_once(':').map_or(address, |(host, _)| host));
        let own = hosts.map(|host| host.trim_matches(['[', ']']).to_owned());
        let everyones = ["0.0.0.0", "127.0.0.1", "::", "::1"].map(str::to_owned);
        Self { own: own.chain(everyones).collect(), ..Self::default() }
    }

    fn id(&mut self, text: &str) -> String {
        let next = self.ids.len() + 1;
        self.ids.entry(text.to_owned()).or_insert_with(|| format!("masked-{next}")).clone()
    }

    /// Masks the entire value of a field.
    fn member(&mut self, name: &str, text: &str) -> String {
        if PEOPLE.contains(&name) {
            self.people.insert(text.to_owned());
        }
        self.id(text)
    }

    /// Replaces every pattern match in a text with its placeholder.
    pub(super) fn text(&mut self, text: &str) -> String {
        // Without the patterns nothing can be masked, so return nothing.
        let Some(patterns) = PATTERNS.as_ref() else { return String::new() };
        let replaced = patterns.replace_all(text, |found: &Captures<'_>| {
            let found = found.get(0).map_or("", |found| found.as_str());
            if self.own.contains(found) { found.to_owned() } else { self.id(found) }
        });
        replaced.into_owned()
    }

    /// Masks a node's response.
    pub(super) fn answer(&mut self, value: &Value) -> Value {
        self.value(value, &|name| !PERSONAL.contains(&name))
    }

    fn value(&mut self, value: &Value, is_plain: &impl Fn(&str) -> bool) -> Value {
        match value {
            Value::String(text) => self.text(text).into(),
            Value::Array(parts) => parts.iter().map(|part| self.value(part, is_plain)).collect(),
            Value::Object(parts) => {
                let masked = parts.iter().map(|(name, part)| {
                    let masked = match part {
                        Value::Object(_) if ACCOUNTS.contains(&name.as_str()) => self.account(part),
                        Value::String(text) if !is_plain(name) && !text.is_empty() => self.member(name, text).into(),
                        Value::Array(_) if !is_plain(name) => self.id(&part.to_string()).into(),
                        part => self.value(part, is_plain),
                    };
                    (name.clone(), masked)
                });
                masked.collect::<Map<_, _>>().into()
            }
            other => other.clone(),
        }
    }

    fn account(&mut self, account: &Value) -> Value {
        self.people.extend(account.get("name").and_then(Value::as_str).map(str::to_owned));
        self.value(account, &|name| name == "uuid")
    }

    /// Masks a log line in JSON or plain-text format. Audit events are JSON in both.
    pub(super) fn line(&mut self, line: &str) -> String {
        let (before, rest) = line.split_at(line.find('{').unwrap_or(0));
        if let Ok(value @ Value::Object(_)) = serde_json::from_str(rest) {
            return self.text(before) + &self.value(&value, &|name| PLAIN.contains(&name)).to_string();
        }
        let Some(fields) = FIELDS.as_ref() else { return String::new() };
        let masked = fields.replace_all(line, |found: &Captures<'_>| {
            let part = |place| found.get(place).map_or("", |part| part.as_str());
            let (name, value) = (part(1), part(2));
            if PLAIN.contains(&name) {
                part(0).to_owned()
            } else {
                format!("{name}={}", self.member(name, value.trim_matches('"')))
            }
        });
        self.text(&masked)
    }

    /// Masks the logged reason of a failed request: a message followed by fields as `, name: value`.
    pub(super) fn reason(&mut self, reason: &str) -> String {
        let (mut parts, mut personal): (Vec<String>, Option<(String, String)>) = (Vec::new(), None);
        let masked = |masks: &mut Self, (name, value): (String, String)| {
            format!("{name}: {}", masks.member(&name, value.trim_matches('"')))
        };
        for part in reason.split(", ") {
            let field =
                part.split_once(": ").filter(|(name, _)| name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_'));
            if let (None, Some((_, value))) = (field, &mut personal) {
                // The value itself contains a comma.
                value.extend([", ", part]);
                continue;
            }
            parts.extend(personal.take().map(|field| masked(self, field)));
            match field.filter(|(name, _)| !PLAIN.contains(name)) {
                Some((name, value)) => personal = Some((name.to_owned(), value.to_owned())),
                None => parts.push(self.text(part)),
            }
        }
        parts.extend(personal.map(|field| masked(self, field)));
        parts.join(", ")
    }

    /// Masks the known user names in a second pass, because a name from one line's field may appear in another line's
    /// message.
    pub(super) fn everywhere(&self, text: &str) -> String {
        let long_enough = |person: &&String| person.chars().count() >= SHORTEST;
        let people: Vec<&String> = self.people.iter().filter(long_enough).collect();
        let finder = AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(&people);
        // Without the matcher no name can be masked, so return nothing.
        let Ok(finder) = finder else { return String::new() };
        let is_in_word = |letter: Option<char>| letter.is_some_and(char::is_alphanumeric);
        let mut out = String::with_capacity(text.len());
        finder.replace_all_with(text, &mut out, |found, person, out| {
            let before = text.get(..found.start()).and_then(|before| before.chars().next_back());
            let after = text.get(found.end()..).and_then(|after| after.chars().next());
            let id = self.ids.get(person).filter(|_| !is_in_word(before) && !is_in_word(after));
            out.push_str(id.map_or(person, String::as_str));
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
    fn a_person_has_the_same_id_in_every_line_and_format() {
        let mut masks = Masks::of(&json!({ "members": [{ "peer_address": "10.0.0.1:7443" }] }));
        let line = r#"{"level":"INFO","username":"alice","client_id":"wiki","peer":"192.0.2.7","message":"token issued to 10.0.0.1"}"#;
        let said: Value = serde_json::from_str(&masks.line(line)).unwrap();
        assert_eq!(said["message"], "token issued to 10.0.0.1");
        let alice = said["username"].as_str().unwrap().to_owned();
        let text =
            masks.line(r#"2027-01-01T10:11:12Z INFO woad: refused username="alice" route=/token reason=expired"#);
        assert_eq!(
            text,
            format!("2027-01-01T10:11:12Z INFO woad: refused username={alice} route=/token reason=expired")
        );
        assert_eq!(
            masks.reason("refused, reason: expired, username: alice"),
            format!("refused, reason: expired, username: {alice}")
        );
        assert_eq!(masks.everywhere("`alice` is there, malice is not"), format!("`{alice}` is there, malice is not"));
    }

    #[test]
    fn people_of_the_audit_log_are_masked_in_either_format() {
        let said = r#"{"@type":"AccountDisabledEvent","principal":"root","message":"Account alice disabled","account":{"uuid":"01a2935b-7292-739d-8299-ff4b487e400e","name":"alice"}}"#;
        for line in [said.to_owned(), format!("2027-01-01T10:11:12Z INFO woad::audit: {said}")] {
            let mut masks = Masks::default();
            let masked = masks.line(&line);
            let masked = masks.everywhere(&masked);
            assert!(!masked.contains("alice") && !masked.contains("root"), "{masked}");
            assert!(masked.contains("AccountDisabledEvent") && masked.contains("ff4b487e400e"), "{masked}");
        }
    }

    #[test]
    fn what_names_people_or_opens_doors_is_found_in_any_text() {
        let mut masks = Masks::default();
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
            let masked = masks.text(text);
            assert!(masked.contains("masked-"), "{masked}");
            let left = ["ann", "Doe", "192.0", "db8", "eyJ", "abcdef"].iter().find(|part| masked.contains(*part));
            assert_eq!(left, None, "{masked}");
        }
        let plain = "woad::access 2027-01-01T10:11:12.123Z 127.0.0.1:8443 /v1/realms/{realm} 01a2935b-7292-739d-8299-ff4b487e400e";
        assert_eq!(Masks::of(&Value::Null).text(plain), plain);
    }
}
