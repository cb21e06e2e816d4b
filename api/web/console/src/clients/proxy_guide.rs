//! Fills the configurations of the guide to forward authentication with the values of one client.

use url::Url;

use super::client_id::is_path_segment;
use super::guides::{EXAMPLE_ISSUER, PROXY_GUIDE, code_blocks, is_literal, replace_all};

/// The proxies, in the order of the guide's code blocks.
const PROXIES: [&str; 3] = ["nginx", "Traefik", "Caddy"];

/// Returns the name and configuration of each proxy, or `None` if the origin would need quoting.
pub(super) fn fill(issuer: &str, id: &str, origin: &str) -> Option<Vec<(String, String)>> {
    let (woad, site) = (Url::parse(issuer).ok()?, Url::parse(origin).ok().filter(|_| is_literal(origin))?);
    let id = if is_path_segment(id) { id } else { "YOUR_CLIENT_ID" };
    let replacements = [
        // Woad serves forward authentication at the root of its host, even if the issuer has a path.
        (EXAMPLE_ISSUER, woad.origin().ascii_serialization()),
        ("Host iam.example.org", format!("Host {}", woad.authority())),
        ("iam.example.org:443", format!("{}:{}", woad.host_str()?, woad.port_or_known_default()?)),
        ("iam.example.org", woad.host_str()?.to_owned()),
        ("https://app.example.org", origin.to_owned()),
        ("app.example.org", site.host_str()?.to_owned()),
        ("listen 443", format!("listen {}", site.port_or_known_default()?)),
        ("/wiki", format!("/{id}")),
        // The names of Traefik's routers and services.
        ("wiki", id.replace('.', "-")),
    ];
    let replacements = replacements.each_ref().map(|(old, new)| (*old, new.as_str()));
    let blocks = code_blocks(PROXY_GUIDE).map(|block| replace_all(block.trim_end(), &replacements));
    Some(PROXIES.into_iter().map(str::to_owned).zip(blocks).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_of_the_guide_give_its_tested_configurations() {
        let filled = fill(EXAMPLE_ISSUER, "wiki", "https://app.example.org").unwrap();
        assert!(filled.iter().map(|(_, code)| code.as_str()).eq(code_blocks(PROXY_GUIDE).map(str::trim_end)));
    }

    #[test]
    fn ports_are_kept_and_the_path_of_the_issuer_is_not() {
        let filled = fill("https://login.test:8443/realm/", "sky", "https://sky.test:444").unwrap();
        for (proxy, code) in &filled {
            assert!(code.contains(&format!("/forward-auth/{}/sky", proxy.to_lowercase())), "{code}");
            assert!(["example.org", "wiki", "/realm"].iter().all(|leftover| !code.contains(leftover)), "{code}");
        }
        for line in ["server login.test:8443 ", "ssl_name login.test;", "Host login.test:8443;", "listen 444 "] {
            assert!(filled[0].1.contains(line), "{line}");
        }
    }
}
