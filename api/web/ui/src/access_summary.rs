//! Summarises requested access in a few sentences for the user who grants it: what a client learns, and what it can do.

use std::collections::BTreeSet;

use askama::filters::Safe;
use raft_store_core::AbortError;
use woad_identity::clients::client::Client;
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::scope::{Scope, ScopeList, parse_single_claim};
use woad_identity::tokens::token::JwtProfile;

use crate::html::{escape_text, message_with_html};
use crate::i18n::Lang;
use crate::scopes::{self, CustomScopeDescriptions};

/// The part of a page that the sentences about one client's permissions may take: about fifty of them.
const MAX_PERMISSION_BYTES: usize = 9 * 1024;
/// The approximate size of the markup around one sentence.
const LINE_MARKUP_BYTES: usize = 110;

/// The summary of a client's access, for `templates/access.html`.
pub struct AccessSummary {
    /// Sentences such as "It can see your name and groups."
    pub disclosures: Vec<String>,
    /// The remaining permissions, one sentence each.
    pub permissions: Vec<PermissionLine>,
}

/// One permission that a client gets.
pub struct PermissionLine {
    /// The sentence that describes the permission.
    pub text: Safe<String>,
    /// Whether the permission lets the client change or start something.
    pub allows_changes: bool,
}

/// The scopes that disclose user data to a client, with the messages that name the data, in display order. A scope may
/// be followed by a path.
const DISCLOSING_SCOPES: [(&str, &str); 13] = [
    ("profile", "learns-name"),
    ("profile", "learns-profile"),
    ("email", "learns-email"),
    ("phone", "learns-phone"),
    ("address", "learns-address"),
    ("groups", GROUPS_MESSAGE),
    ("wlcg.groups", GROUPS_MESSAGE),
    ("entitlements", GROUPS_MESSAGE),
    ("eduperson_entitlement", GROUPS_MESSAGE),
    ("eduperson_scoped_affiliation", "learns-affiliation"),
    ("schac_home_organization", "learns-affiliation"),
    ("eduperson_assurance", "learns-assurance"),
    ("ssh-keys", "learns-ssh-keys"),
];
const GROUPS_MESSAGE: &str = "learns-groups";

/// Scopes that apply to the same resource, so that one sentence describes several of them. Each entry has the scope,
/// the resource's message and the verb's message, in display order.
const GROUPED_SCOPES: [(&str, &str, &str); 8] = [
    ("storage.read", "can-data", "can-data-read"),
    ("storage.create", "can-data", "can-data-create"),
    ("storage.modify", "can-data", "can-data-change"),
    ("storage.modify", "can-data", "can-data-delete"),
    ("compute.read", "can-jobs", "can-jobs-see"),
    ("compute.create", "can-jobs", "can-jobs-start"),
    ("compute.modify", "can-jobs", "can-jobs-change"),
    ("compute.cancel", "can-jobs", "can-jobs-stop"),
];

/// Scopes that one sentence describes.
struct ScopeGroup<'a> {
    /// The resource: a message from [`GROUPED_SCOPES`] and a path. `None` for a single scope with its own description.
    resource: Option<(&'static str, &'a str)>,
    scopes: Vec<&'a str>,
}

impl AccessSummary {
    /// Summarises what these scopes allow a client.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn for_client(
        lang: Lang,
        custom: &CustomScopeDescriptions,
        realm: &Realm,
        client: &Client,
        scopes: &ScopeList,
    ) -> Result<Self, AbortError> {
        let profile = JwtProfile::for_client(client, &client.scopes()?, realm)?;
        Ok(Self::new(lang, custom, scopes, profile))
    }

    fn new(lang: Lang, custom: &CustomScopeDescriptions, scopes: &ScopeList, profile: JwtProfile) -> Self {
        let offline_sentence = scopes.has("offline_access").then(|| lang.text("stays"));
        Self {
            disclosures: describe_disclosures(lang, custom, scopes, profile)
                .into_iter()
                .chain(offline_sentence)
                .collect(),
            permissions: shorten(
                lang,
                group_scopes(custom, scopes).iter().map(|group| group.describe(lang, custom)).collect(),
            ),
        }
    }
}

/// Replaces the permissions that do not fit with their number. Those that allow changes are kept first.
fn shorten(lang: Lang, mut lines: Vec<PermissionLine>) -> Vec<PermissionLine> {
    let size = |line: &PermissionLine| line.text.0.len() + LINE_MARKUP_BYTES;
    if lines.iter().map(size).sum::<usize>() <= MAX_PERMISSION_BYTES {
        return lines;
    }
    lines.sort_by_key(|line| !line.allows_changes);
    let mut total = 0;
    let (mut shown, omitted): (Vec<_>, Vec<_>) = lines.into_iter().partition(|line| {
        total += size(line);
        total <= MAX_PERMISSION_BYTES
    });
    shown.push(PermissionLine {
        text: Safe(escape_text(&lang.with("consent-more-permissions", "count", omitted.len()))),
        allows_changes: omitted.iter().any(|line| line.allows_changes),
    });
    shown
}

/// Splits a scope into its name and its path.
fn split_scope(scope: &str) -> (&str, &str) {
    let (name, path) = scope.find(":/").map_or((scope, ""), |colon| scope.split_at(colon));
    (name, path.trim_start_matches(':'))
}

fn describe_disclosures(
    lang: Lang,
    custom: &CustomScopeDescriptions,
    scopes: &ScopeList,
    profile: JwtProfile,
) -> Option<String> {
    let is_requested = |name: &str| {
        let mut scope_names = scopes.iter().map(Scope::as_str);
        scope_names.any(|scope| split_scope(scope).0 == name && !custom.has_description(scope))
    };
    // Tokens of these profiles include groups even if they were not requested.
    let groups = profile == JwtProfile::Kc || profile == JwtProfile::Iam && scopes.has("profile");
    let items = DISCLOSING_SCOPES
        .iter()
        .filter(|(name, message_key)| is_requested(name) || groups && *message_key == GROUPS_MESSAGE);
    let mut items: Vec<&str> = items.map(|(_, message_key)| *message_key).collect();
    let single = scopes.iter().filter(|scope| !custom.has_description(scope.as_str()));
    items.extend(
        single
            .filter_map(|scope| parse_single_claim(scope.as_str()))
            .map(|(claim, _)| scopes::claim_message_key(claim)),
    );
    let mut seen = BTreeSet::new();
    items.retain(|message_key| seen.insert(*message_key));
    if items.is_empty() {
        return scopes.has("openid").then(|| lang.text("learns-who"));
    }
    let items: Vec<String> = items.into_iter().map(|message_key| lang.text(message_key)).collect();
    Some(lang.with("learns", "things", lang.format_list(&items)))
}

fn group_scopes<'a>(custom: &CustomScopeDescriptions, scopes: &'a ScopeList) -> Vec<ScopeGroup<'a>> {
    let mut scope_groups = Vec::<ScopeGroup<'_>>::new();
    for scope in scopes.iter().map(Scope::as_str) {
        let (name, path) = split_scope(scope);
        let described = custom.has_description(scope);
        let is_disclosure = matches!(scope, "openid" | "offline_access")
            || DISCLOSING_SCOPES.iter().any(|(known, _)| *known == name)
            || parse_single_claim(scope).is_some();
        if !described && (is_disclosure || JwtProfile::from_name(scope).is_some()) {
            continue;
        }
        let grouping = GROUPED_SCOPES.iter().find(|(known, ..)| *known == name && !described);
        // Storage scopes refer to a directory. One without a path is described on its own.
        let items = grouping.map(|(_, items, _)| (*items, path)).filter(|items| *items != ("can-data", ""));
        match scope_groups.iter_mut().find(|group| items.is_some() && group.resource == items) {
            Some(group) => group.scopes.push(scope),
            None => scope_groups.push(ScopeGroup { resource: items, scopes: vec![scope] }),
        }
    }
    scope_groups
}

impl ScopeGroup<'_> {
    fn describe(&self, lang: Lang, custom: &CustomScopeDescriptions) -> PermissionLine {
        let action = match (self.scopes.as_slice(), self.resource) {
            ([_, _, ..], Some((message, path))) => {
                let has_scope = |name: &str| self.scopes.iter().any(|scope| split_scope(scope).0 == name);
                let verbs =
                    GROUPED_SCOPES.iter().filter(|(name, ..)| has_scope(name)).map(|(.., verb)| lang.text(verb));
                let verbs = escape_text(&lang.format_list(&verbs.collect::<Vec<_>>()));
                message_with_html(lang, message, &[("verbs", verbs), ("path", scopes::render_path(lang, path))])
            }
            (scopes, _) => scopes::describe(lang, custom, scopes.first().copied().unwrap_or_default()).text,
        };
        PermissionLine {
            text: message_with_html(lang, "can", &[("what", action.0)]),
            allows_changes: self.scopes.iter().any(|scope| !scopes::is_read_only(scope)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summarise(lang: Lang, scopes: &str, profile: JwtProfile) -> Vec<String> {
        let summary =
            AccessSummary::new(lang, &CustomScopeDescriptions::default(), &ScopeList::parse(scopes).unwrap(), profile);
        let scope_groups = summary
            .permissions
            .into_iter()
            .map(|group| if group.allows_changes { group.text.0 + "!" } else { group.text.0 });
        summary.disclosures.into_iter().chain(scope_groups).collect()
    }

    #[test]
    fn harmless_scopes_share_one_sentence_and_significant_ones_get_one_each() {
        let requested = "openid email profile offline_access wlcg.groups storage.modify:/ compute.create storage.read:/ \
                     storage.read:/data wlcg";
        assert_eq!(
            summarise(Lang::En, requested, JwtProfile::Wlcg),
            [
                "It can see your name, profile, email address and groups.",
                "It keeps this access while you are away.",
                "It can read, change and delete data in any folder.!",
                "It can start computing jobs in your name.!",
                "It can read data in <bdi dir=\"auto\">/data</bdi>.",
            ]
        );
        assert_eq!(
            summarise(Lang::De, "profile email storage.modify:/ compute.create compute.cancel x", JwtProfile::Wlcg),
            [
                "Die Anwendung erfährt Ihren Namen, Ihr Profil und Ihre E-Mail-Adresse.",
                "Die Anwendung kann Daten in jedem Ordner ändern und löschen.!",
                "Die Anwendung kann in Ihrem Namen Rechenaufträge starten und abbrechen.!",
                "Die Anwendung kann die Berechtigung <bdi dir=\"auto\">x</bdi> nutzen.!",
            ]
        );
        let requested = "email storage.modify:/ compute.create compute.cancel";
        assert_eq!(
            summarise(Lang::Fr, requested, JwtProfile::Wlcg),
            [
                "L’application voit votre adresse e-mail.",
                "L’application peut modifier et supprimer des données dans n’importe quel dossier.!",
                "L’application peut lancer et arrêter des calculs en votre nom.!",
            ]
        );
        assert_eq!(
            summarise(Lang::It, requested, JwtProfile::Wlcg),
            [
                "L’applicazione vede il Suo indirizzo e-mail.",
                "L’applicazione può modificare e cancellare dati in qualsiasi cartella.!",
                "L’applicazione può avviare e interrompere job di calcolo a Suo nome.!",
            ]
        );
    }

    #[test]
    fn summary_lists_the_claims_that_tokens_disclose() {
        for (scopes, profile, expected) in [
            ("openid", JwtProfile::Iam, "It can identify your account."),
            ("openid profile", JwtProfile::Iam, "It can see your name, profile and groups."),
            ("openid profile", JwtProfile::Wlcg, "It can see your name and profile."),
            ("openid claim:name claim:picture claim:nickname", JwtProfile::Wlcg, "It can see your name and picture."),
            ("openid", JwtProfile::Kc, "It can see your groups."),
            ("openid groups", JwtProfile::Wlcg, "It can see your groups."),
            ("entitlements wlcg.groups:/a", JwtProfile::Aarc, "It can see your groups."),
        ] {
            assert_eq!(summarise(Lang::En, scopes, profile), [expected], "{scopes} {profile:?}");
        }
        assert!(summarise(Lang::En, "wlcg", JwtProfile::Wlcg).is_empty());
        assert_eq!(
            summarise(Lang::En, "storage.read storage.modify", JwtProfile::Wlcg).len(),
            2,
            "scopes without a path are not grouped"
        );
    }

    #[test]
    fn long_list_starts_with_changes_and_ends_with_the_number_of_the_others() {
        let reads: Vec<_> = (0..300).map(|number| format!("storage.read:/{number}")).collect();
        let lines = summarise(Lang::En, &(reads.join(" ") + " compute.create"), JwtProfile::Wlcg);
        assert_eq!(lines[0], "It can start computing jobs in your name.!");
        assert_eq!(lines.last(), Some(&format!("Further permissions: {}.", 302 - lines.len())));
    }

    #[test]
    fn custom_scopes_keep_their_descriptions() {
        let profile =
            scopes::CustomScope { name: "profile".into(), has_path: false, description: "know your badge".into() };
        let custom = CustomScopeDescriptions(vec![profile]);
        let summary = AccessSummary::new(Lang::En, &custom, &ScopeList::parse("profile").unwrap(), JwtProfile::Wlcg);
        assert!(summary.disclosures.is_empty());
        assert_eq!(summary.permissions[0].text.0, "It can <bdi dir=\"auto\">know your badge</bdi>.");
    }
}
