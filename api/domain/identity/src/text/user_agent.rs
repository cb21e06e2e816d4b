//! Short browser names derived from the `User-Agent` header.

/// Maximum number of characters shown of an unrecognised `User-Agent`.
const MAX_RAW_CHARS: usize = 60;

/// The order matters: most browsers also include the product tokens of others.
const BROWSERS: [(&str, &str); 7] = [
    ("Edg/", "Edge"),
    ("OPR/", "Opera"),
    ("SamsungBrowser/", "Samsung Internet"),
    ("Firefox/", "Firefox"),
    ("FxiOS/", "Firefox"),
    ("Chrome/", "Chrome"),
    ("Safari/", "Safari"),
];
const SYSTEMS: [(&str, &str); 7] = [
    ("Android", "Android"),
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Windows", "Windows"),
    ("Mac OS X", "macOS"),
    ("CrOS", "ChromeOS"),
    ("Linux", "Linux"),
];

/// Returns a name such as "Firefox, Linux". For an unrecognised user agent, returns the start of the header value; for
/// an empty one, `None`.
#[must_use]
pub fn display_name(user_agent: &str) -> Option<String> {
    let raw = user_agent.trim();
    recognise(raw).or_else(|| (!raw.is_empty()).then(|| raw.chars().take(MAX_RAW_CHARS).collect()))
}

/// Like [`display_name`], but never returns text from the header, which its sender chooses freely.
#[must_use]
pub fn recognise(user_agent: &str) -> Option<String> {
    let find_in = |table: &[(&str, &'static str)]| {
        table.iter().find(|(marker, _)| user_agent.contains(marker)).map(|(_, name)| *name)
    };
    Some(format!("{}, {}", find_in(&BROWSERS)?, find_in(&SYSTEMS)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_browsers_are_recognised() {
        let table = [
            ("Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", "Firefox, Linux"),
            (
                "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36 Edg/141.0.0.0",
                "Edge, Windows",
            ),
            (
                "Mozilla/5.0 (iPhone; CPU iPhone OS 18_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.6 Mobile/15E148 Safari/604.1",
                "Safari, iPhone",
            ),
            ("python-requests/2.32.3", "python-requests/2.32.3"),
        ];
        for (agent, expected) in table {
            assert_eq!(display_name(agent).as_deref(), Some(expected), "{agent}");
        }
        assert_eq!(display_name(" "), None);
        assert_eq!(display_name(&"é".repeat(500)).unwrap().chars().count(), MAX_RAW_CHARS);
    }
}
