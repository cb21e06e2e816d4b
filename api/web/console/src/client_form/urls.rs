//! Lenient parsing of URLs as users type them.

/// Parses any number of URLs separated by line breaks, spaces or commas, adding the scheme where it is implied.
pub(crate) fn parse_urls(text: &str) -> Vec<String> {
    let delimiters = [',', ';', '<', '>', '"'];
    let text = text.replace(",http", " http");
    let entries = text.split_whitespace().map(|word| word.trim_matches(delimiters)).filter(|entry| !entry.is_empty());
    entries.map(normalize_url).collect()
}

fn normalize_url(text: &str) -> String {
    if let Some((scheme, rest)) = text.split_once("://") {
        let scheme = scheme.to_ascii_lowercase();
        if !["http", "https"].contains(&scheme.as_str()) {
            return text.to_owned();
        }
        let (host, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
        return format!("{scheme}://{}{path}", host.to_ascii_lowercase());
    }
    let host = text.split(['/', ':', '?', '#']).next().unwrap_or_default().to_ascii_lowercase();
    let after = text.get(host.len()..).unwrap_or_default();
    // A native app's custom scheme is also followed by a colon, but not by a port number.
    let is_web = after.strip_prefix(':').is_none_or(|port| port.starts_with(|c: char| c.is_ascii_digit()));
    let is_loopback = host == "localhost" || host.starts_with("127.");
    match (is_web, is_loopback) {
        (true, true) => format!("http://{host}{after}"),
        (true, false) if host.contains('.') => format!("https://{host}{after}"),
        _ => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_are_parsed_leniently() {
        let three_urls = "https://a.example/1 https://b.example/2 https://c.example/";
        for (entered_text, expected) in [
            ("  https://sky.example/cb ", "https://sky.example/cb"),
            ("sky.example/CB", "https://sky.example/CB"),
            ("HTTPS://Sky.Example/CB?x=1", "https://sky.example/CB?x=1"),
            ("sky.example:8443/cb", "https://sky.example:8443/cb"),
            ("localhost:4000/cb", "http://localhost:4000/cb"),
            ("org.example.sky:/cb", "org.example.sky:/cb"),
            ("cursor://app/CB", "cursor://app/CB"),
            ("a.example/1, b.example/2\r\n\r\n<https://c.example/>", three_urls),
            ("https://a.example/1,https://b.example/2 c.example/", three_urls),
            ("callback", "callback"),
            ("http://sky.example/", "http://sky.example/"),
            (" \n ", ""),
        ] {
            assert_eq!(parse_urls(entered_text).join(" "), expected, "{entered_text}");
        }
    }
}
