//! Fills the code blocks of the manual's application guides with the values of one client.

use url::Url;

macro_rules! guide {
    ($name:literal) => {
        include_str!(concat!("../../../../../docs/integrate/applications/", $name, ".md"))
    };
}

pub(super) const EXAMPLE_ISSUER: &str = "https://iam.example.org";
pub(super) const PROXY_GUIDE: &str = guide!("forward-auth");
const KUBERNETES_GUIDE: &str = guide!("kubernetes");

/// An application guide, and the example values in its code blocks.
pub(super) struct Guide {
    pub(super) software: &'static str,
    text: &'static str,
    /// The application's URL in the guide.
    example_url: &'static str,
    /// The path at which the software receives codes.
    callback_path: &'static str,
    /// Whether the software can be configured to receive codes at any path.
    has_free_callback: bool,
    /// The list of scopes, exactly as the guide writes it.
    scope_list: &'static str,
    /// Other texts of the guide, each with a replacement that may contain one variable.
    replacements: &'static [(&'static str, &'static str)],
}

pub(super) static GUIDES: [Guide; 5] = [
    Guide {
        software: "Apache",
        text: guide!("apache"),
        example_url: "https://portal.example.org",
        callback_path: "/protected/redirect_uri",
        has_free_callback: true,
        scope_list: "openid profile email",
        replacements: &[
            (" portal\n", " {id}\n"),
            ("Secret        …", "Secret        {secret}"),
            ("Passphrase    …", "Passphrase    {passphrase}"),
            // The redirect URI does not reveal which paths need protection, so all of them get it.
            ("<Location /protected>", "<Location />"),
        ],
    },
    Guide {
        software: "JupyterHub",
        text: guide!("jupyterhub"),
        example_url: "https://hub.example.org",
        callback_path: "/hub/oauth_callback",
        has_free_callback: false,
        scope_list: "openid\", \"profile",
        replacements: &[("id = \"…", "id = \"{id}"), ("secret = \"…", "secret = \"{secret}")],
    },
    Guide {
        software: "Grafana",
        text: guide!("grafana"),
        example_url: "https://grafana.example.org",
        callback_path: "/login/generic_oauth",
        has_free_callback: false,
        scope_list: "openid profile email",
        replacements: &[
            ("id = …", "id = {id}"),
            ("secret = …", "secret = {secret}"),
            ("role_attribute_path", "{unless_roles}role_attribute_path"),
        ],
    },
    Guide {
        software: "oauth2-proxy",
        text: guide!("oauth2-proxy"),
        example_url: "https://app.example.org",
        callback_path: "/oauth2/callback",
        has_free_callback: false,
        scope_list: "openid profile email groups offline_access",
        replacements: &[
            ("issuer-url https://iam.example.org", "issuer-url {issuer}"),
            ("--client-id app", "--client-id {id}"),
            ("$CLIENT_SECRET", "{secret}"),
            // The client's access settings decide who can sign in.
            (" --allowed-group cms", ""),
        ],
    },
    Guide {
        software: "GitLab",
        text: guide!("gitlab"),
        example_url: "https://gitlab.example.org",
        callback_path: "/users/auth/openid_connect/callback",
        has_free_callback: false,
        scope_list: "openid profile email",
        replacements: &[
            ("issuer: 'https://iam.example.org", "issuer: '{issuer}"),
            ("identifier: '…", "identifier: '{id}"),
            ("secret: '…", "secret: '{secret}"),
        ],
    },
];

/// The values of one client.
pub(super) struct GuideValues<'a> {
    pub(super) issuer: &'a str,
    pub(super) id: &'a str,
    pub(super) secret: &'a str,
    /// A random text for the application's own use.
    pub(super) passphrase: &'a str,
    pub(super) redirect_uris: &'a [String],
    pub(super) scope: &'a str,
    /// Whether the claim `roles` lists roles. In one token profile it lists groups.
    pub(super) has_role_claim: bool,
}

/// A guide's settings for one client.
pub(super) struct FilledGuide {
    pub(super) code: String,
    /// The redirect URI in the settings, if the client does not have it.
    pub(super) missing_redirect_uri: Option<String>,
    /// The scopes that the software needs and the client does not have.
    pub(super) missing_scopes: Vec<&'static str>,
}

/// Whether a value needs no quoting in any of the guides' languages. Users can register clients, so their values must
/// not become code that an administrator runs.
pub(super) fn is_literal(value: &str) -> bool {
    value.chars().all(|c| c.is_ascii_alphanumeric() || "-_.:/@~".contains(c))
}

impl GuideValues<'_> {
    /// Returns the client ID, or a placeholder if it would need quoting.
    pub(super) fn literal_id(&self) -> &str {
        if is_literal(self.id) { self.id } else { "YOUR_CLIENT_ID" }
    }

    fn has_scope(&self, scope: &str) -> bool {
        self.scope.split(' ').any(|held| held == scope)
    }

    fn web_redirect_uris(&self) -> impl Iterator<Item = &str> {
        let is_web = |uri: &&str| uri.starts_with("https://") || uri.starts_with("http://");
        self.redirect_uris.iter().map(String::as_str).filter(is_web).filter(|uri| is_literal(uri))
    }
}

/// Replaces texts in one pass, so that no replacement is replaced again. Of two at one position, the first wins.
pub(super) fn replace_all(mut text: &str, replacements: &[(&str, &str)]) -> String {
    let mut result = String::new();
    while let Some(((before, after), new)) = (replacements.iter())
        .filter_map(|(old, new)| Some((text.split_once(old)?, *new)))
        .min_by_key(|((before, _), _)| before.len())
    {
        result.extend([before, new]);
        text = after;
    }
    result + text
}

/// Returns a guide's code blocks, except those that configure Woad.
pub(super) fn code_blocks(guide: &str) -> impl Iterator<Item = &str> {
    let blocks = guide.split("```").skip(1).step_by(2).filter_map(|block| Some(block.split_once('\n')?.1));
    blocks.filter(|block| !block.starts_with("woadctl "))
}

/// Fills the options of the Kubernetes API server and of kubelogin, which use a public client.
pub(super) fn fill_kubernetes(values: &GuideValues<'_>) -> FilledGuide {
    const REDIRECT_URI: &str = "http://localhost:8000";
    let blocks: Vec<&str> = code_blocks(KUBERNETES_GUIDE).filter(|block| block.contains(EXAMPLE_ISSUER)).collect();
    let id_option = format!("client-id {}", values.literal_id());
    let replacements = [(EXAMPLE_ISSUER, values.issuer), ("client-id kubernetes", id_option.as_str())];
    let scopes = ["openid", "profile", "groups", "offline_access"];
    FilledGuide {
        code: replace_all(blocks.join("\n").trim_end(), &replacements),
        missing_redirect_uri: values
            .redirect_uris
            .iter()
            .all(|uri| uri != REDIRECT_URI)
            .then(|| REDIRECT_URI.to_owned()),
        missing_scopes: scopes.into_iter().filter(|scope| !values.has_scope(scope)).collect(),
    }
}

impl Guide {
    fn code(&self) -> String {
        code_blocks(self.text).collect::<Vec<_>>().join("\n")
    }

    /// Whether the guide turns off the rotation of refresh tokens.
    pub(super) fn needs_reusable_refresh_token(&self) -> bool {
        self.text.contains("--reuse-refresh-token true")
    }

    /// Returns the client's redirect URI that has this software's path.
    pub(super) fn find_callback<'a>(&self, values: &'a GuideValues<'_>) -> Option<&'a str> {
        values.web_redirect_uris().find(|uri| uri.ends_with(self.callback_path))
    }

    fn choose_redirect_uri(&self, values: &GuideValues<'_>) -> String {
        let first = values.web_redirect_uris().next();
        if let Some(uri) = self.find_callback(values).or_else(|| first.filter(|_| self.has_free_callback)) {
            return uri.to_owned();
        }
        let origin = first.and_then(|uri| Url::parse(uri).ok()).map(|url| url.origin().ascii_serialization());
        format!("{}{}", origin.as_deref().unwrap_or("https://YOUR_HOST"), self.callback_path)
    }

    pub(super) fn fill(&self, values: &GuideValues<'_>) -> FilledGuide {
        let redirect_uri = self.choose_redirect_uri(values);
        let variables = [
            ("{id}", values.literal_id()),
            ("{secret}", values.secret),
            ("{passphrase}", values.passphrase),
            ("{issuer}", values.issuer),
            ("{unless_roles}", if values.has_role_claim { "" } else { "# " }),
        ];
        // A request for a scope that the client lacks would fail.
        let separator = if self.scope_list.contains('"') { "\", \"" } else { " " };
        let (held, mut missing_scopes): (Vec<_>, Vec<_>) =
            self.scope_list.split(separator).partition(|scope| values.has_scope(scope));
        missing_scopes.retain(|scope| *scope != "groups");
        let scopes = held.join(separator);
        let example_callback = format!("{}{}", self.example_url, self.callback_path);
        let own: Vec<_> = self.replacements.iter().map(|(old, new)| (*old, replace_all(new, &variables))).collect();
        let mut replacements: Vec<(&str, &str)> = own.iter().map(|(old, new)| (*old, new.as_str())).collect();
        replacements.extend([
            (example_callback.as_str(), redirect_uri.as_str()),
            (self.example_url, redirect_uri.trim_end_matches(self.callback_path)),
            (EXAMPLE_ISSUER, values.issuer.trim_end_matches('/')),
            (self.scope_list, scopes.as_str()),
        ]);
        FilledGuide {
            code: replace_all(self.code().trim_end(), &replacements),
            missing_redirect_uri: (!values.redirect_uris.contains(&redirect_uri)).then_some(redirect_uri),
            missing_scopes,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fill(guide: &Guide, id: &str, redirect_uri: &str) -> FilledGuide {
        guide.fill(&GuideValues {
            issuer: "https://login.test/",
            id,
            secret: "the-secret",
            passphrase: "random",
            redirect_uris: &[redirect_uri.to_owned()],
            scope: "openid profile email offline_access",
            has_role_claim: true,
        })
    }

    #[test]
    fn every_example_value_of_every_guide_is_replaced() {
        for guide in &GUIDES {
            for old in guide.replacements.iter().map(|(old, _)| *old).chain([guide.scope_list, guide.example_url]) {
                assert!(guide.code().contains(old), "the guide for {} no longer contains {old:?}", guide.software);
            }
            assert!(guide.text.contains(guide.callback_path));
            let filled = fill(guide, "the-id", &format!("https://sky.test/app{}", guide.callback_path));
            assert!(filled.missing_redirect_uri.is_none() && filled.missing_scopes.is_empty());
            for expected in ["the-id", "the-secret", "https://login.test/", "https://sky.test/app/"] {
                assert!(filled.code.contains(expected), "{expected}: {}", filled.code);
            }
            for leftover in ["…", "example.org", "woadctl", "cms", "groups", "test//"] {
                assert!(!filled.code.contains(leftover), "{leftover}: {}", filled.code);
            }
        }
    }

    #[test]
    fn redirect_uri_is_used_or_reported_as_missing() {
        let [apache, hub, ..] = GUIDES.each_ref().map(|guide| fill(guide, "sky", "https://sky.test/oidc/cb"));
        assert!(apache.code.contains("https://sky.test/oidc/cb\n") && apache.code.contains("<Location />"));
        assert_eq!(hub.missing_redirect_uri.unwrap(), "https://sky.test/hub/oauth_callback");
    }

    #[test]
    fn values_that_need_quoting_become_placeholders() {
        for guide in &GUIDES {
            let code = fill(guide, "odd\"id", &format!("https://sky.test/$odd{}", guide.callback_path)).code;
            assert!(!code.contains("odd") && code.contains("YOUR_CLIENT_ID") && code.contains("YOUR_HOST"), "{code}");
        }
    }
}
