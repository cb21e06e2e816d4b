//! Summarises requested access in a few sentences for the user who grants it: what a client learns, and what it can do.

use std::collections::BTreeSet;

use askama::filters::Safe;
use raft_store_core::Abort;
use woad_identity::client::Client;
use woad_identity::realm::Realm;
use woad_identity::scope::{Scope, ScopeList, single_claim};
use woad_identity::token::Profile;

use crate::html::{escaped, fill};
use crate::scopes::{self, OwnWords};
use crate::text::Lang;

/// The summary of a client's access, for `templates/access.html`.
pub struct AccessWords {
    /// Sentences such as "It learns your name and groups."
    pub learns: Vec<String>,
    /// The remaining permissions, one sentence each.
    pub rights: Vec<RightLine>,
}

/// One permission that a client gets.
pub struct RightLine {
    /// The sentence that describes the permission.
    pub words: Safe<String>,
    /// Whether the permission lets the client change or start something.
    pub acts: bool,
}

/// The scopes that disclose user data to a client, with the messages that name the data, in display order. A scope may
/// be followed by a path.
const KNOWLEDGE: [(&str, &str); 11] = [
    ("profile", "learns-name"),
    ("profile", "learns-profile"),
    ("email", "learns-email"),
    ("phone", "learns-phone"),
    ("address", "learns-address"),
    ("wlcg.groups", GROUPS),
    ("entitlements", GROUPS),
    ("eduperson_entitlement", GROUPS),
    ("eduperson_scoped_affiliation", "learns-affiliation"),
    ("eduperson_assurance", "learns-assurance"),
    ("ssh-keys", "learns-ssh-keys"),
];
const GROUPS: &str = "learns-groups";

/// Scopes that apply to the same resource, so that one sentence describes several of them. Each entry has the scope,
/// the resource's message and the verb's message, in display order.
const TOGETHER: [(&str, &str, &str); 8] = [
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
struct Right<'a> {
    /// The resource: a message from [`TOGETHER`] and a path. `None` for a single scope with its own description.
    things: Option<(&'static str, &'a str)>,
    scopes: Vec<&'a str>,
}

impl AccessWords {
    /// Summarises what these scopes allow a client.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn of(lang: Lang, own: &OwnWords, realm: &Realm, client: &Client, scopes: &ScopeList) -> Result<Self, Abort> {
        let profile = Profile::choose(&client.scopes()?, realm.default_profile()?);
        Ok(Self::new(lang, own, scopes, profile))
    }

    fn new(lang: Lang, own: &OwnWords, scopes: &ScopeList, profile: Profile) -> Self {
        let stays = scopes.has("offline_access").then(|| lang.text("stays"));
        Self {
            learns: learns(lang, own, scopes, profile).into_iter().chain(stays).collect(),
            rights: rights(own, scopes).iter().map(|right| right.line(lang, own)).collect(),
        }
    }
}

/// Splits a scope into its name and its path.
fn parts(scope: &str) -> (&str, &str) {
    let (name, path) = scope.find(":/").map_or((scope, ""), |colon| scope.split_at(colon));
    (name, path.trim_start_matches(':'))
}

fn learns(lang: Lang, own: &OwnWords, scopes: &ScopeList, profile: Profile) -> Option<String> {
    let asked = |name: &str| {
        let mut all = scopes.iter().map(Scope::as_str);
        all.any(|scope| parts(scope).0 == name && !own.describes(scope))
    };
    // Tokens of these profiles include groups even if they were not requested.
    let groups = profile == Profile::Kc || profile == Profile::Iam && scopes.has("profile");
    let things = KNOWLEDGE.iter().filter(|(name, message)| asked(name) || groups && *message == GROUPS);
    let mut things: Vec<&str> = things.map(|(_, message)| *message).collect();
    let single = scopes.iter().filter(|scope| !own.describes(scope.as_str()));
    things.extend(single.filter_map(|scope| single_claim(scope.as_str())).map(|(claim, _)| scopes::thing(claim)));
    let mut seen = BTreeSet::new();
    things.retain(|thing| seen.insert(*thing));
    if things.is_empty() {
        return scopes.has("openid").then(|| lang.text("learns-who"));
    }
    let things: Vec<String> = things.into_iter().map(|message| lang.text(message)).collect();
    Some(lang.with("learns", "things", lang.list(&things)))
}

fn rights<'a>(own: &OwnWords, scopes: &'a ScopeList) -> Vec<Right<'a>> {
    let mut rights = Vec::<Right<'_>>::new();
    for scope in scopes.iter().map(Scope::as_str) {
        let (name, path) = parts(scope);
        let described = own.describes(scope);
        let said = matches!(scope, "openid" | "offline_access")
            || KNOWLEDGE.iter().any(|(known, _)| *known == name)
            || single_claim(scope).is_some();
        if !described && (said || Profile::by_name(scope).is_some()) {
            continue;
        }
        let together = TOGETHER.iter().find(|(known, ..)| *known == name && !described);
        // Storage scopes refer to a directory. One without a path is described on its own.
        let things = together.map(|(_, things, _)| (*things, path)).filter(|things| *things != ("can-data", ""));
        match rights.iter_mut().find(|right| things.is_some() && right.things == things) {
            Some(right) => right.scopes.push(scope),
            None => rights.push(Right { things, scopes: vec![scope] }),
        }
    }
    rights
}

impl Right<'_> {
    fn line(&self, lang: Lang, own: &OwnWords) -> RightLine {
        let what = match (self.scopes.as_slice(), self.things) {
            ([_, _, ..], Some((message, path))) => {
                let has = |name: &str| self.scopes.iter().any(|scope| parts(scope).0 == name);
                let verbs = TOGETHER.iter().filter(|(name, ..)| has(name)).map(|(.., verb)| lang.text(verb));
                let verbs = escaped(&lang.list(&verbs.collect::<Vec<_>>()));
                fill(lang, message, &[("verbs", verbs), ("path", scopes::folder(lang, path))])
            }
            (scopes, _) => scopes::line(lang, own, scopes.first().copied().unwrap_or_default()).words,
        };
        RightLine {
            words: fill(lang, "can", &[("what", what.0)]),
            acts: self.scopes.iter().any(|scope| !scopes::only_reads(scope)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(lang: Lang, scopes: &str, profile: Profile) -> Vec<String> {
        let words = AccessWords::new(lang, &OwnWords::default(), &ScopeList::parse(scopes).unwrap(), profile);
        let rights = words.rights.into_iter().map(|right| if right.acts { right.words.0 + "!" } else { right.words.0 });
        words.learns.into_iter().chain(rights).collect()
    }

    #[test]
    fn what_is_harmless_is_one_sentence_and_what_has_weight_one_each() {
        let asked = "openid email profile offline_access wlcg.groups storage.modify:/ compute.create storage.read:/ \
                     storage.read:/data wlcg";
        assert_eq!(
            said(Lang::En, asked, Profile::Wlcg),
            [
                "It learns your name, profile, e-mail address and groups.",
                "It keeps this access while you are away.",
                "It can read, change and delete data in any folder.!",
                "It can start computing jobs in your name.!",
                "It can read data in <bdi dir=\"auto\">/data</bdi>.",
            ]
        );
        assert_eq!(
            said(Lang::De, "profile email storage.modify:/ compute.create compute.cancel x", Profile::Wlcg),
            [
                "Die Anwendung erfährt Ihren Namen, Ihr Profil und Ihre E-Mail-Adresse.",
                "Die Anwendung kann Daten in jedem Ordner ändern und löschen.!",
                "Die Anwendung kann in Ihrem Namen Rechenaufträge starten und abbrechen.!",
                "Die Anwendung kann die Berechtigung <bdi dir=\"auto\">x</bdi> nutzen.!",
            ]
        );
        let asked = "email storage.modify:/ compute.create compute.cancel";
        assert_eq!(
            said(Lang::Fr, asked, Profile::Wlcg),
            [
                "L’application voit votre adresse e-mail.",
                "L’application peut modifier et supprimer des données dans n’importe quel dossier.!",
                "L’application peut lancer et arrêter des calculs en votre nom.!",
            ]
        );
        assert_eq!(
            said(Lang::It, asked, Profile::Wlcg),
            [
                "L’applicazione vede il Suo indirizzo e-mail.",
                "L’applicazione può modificare e cancellare dati in qualsiasi cartella.!",
                "L’applicazione può avviare e interrompere job di calcolo a Suo nome.!",
            ]
        );
    }

    #[test]
    fn a_client_learns_what_its_tokens_tell() {
        for (scopes, profile, learns) in [
            ("openid", Profile::Iam, "It learns who you are here."),
            ("openid profile", Profile::Iam, "It learns your name, profile and groups."),
            ("openid profile", Profile::Wlcg, "It learns your name and profile."),
            ("openid claim:name claim:picture claim:nickname", Profile::Wlcg, "It learns your name and picture."),
            ("openid", Profile::Kc, "It learns your groups."),
            ("entitlements wlcg.groups:/a", Profile::Aarc, "It learns your groups."),
        ] {
            assert_eq!(said(Lang::En, scopes, profile), [learns], "{scopes} {profile:?}");
        }
        assert!(said(Lang::En, "wlcg", Profile::Wlcg).is_empty());
        assert_eq!(said(Lang::En, "storage.read storage.modify", Profile::Wlcg).len(), 2, "no folder, no data");
    }

    #[test]
    fn a_realms_own_scopes_keep_their_words() {
        let own = OwnWords(vec![("profile".into(), false, "know your badge".into())]);
        let words = AccessWords::new(Lang::En, &own, &ScopeList::parse("profile").unwrap(), Profile::Wlcg);
        assert!(words.learns.is_empty());
        assert_eq!(words.rights[0].words.0, "It can <bdi dir=\"auto\">know your badge</bdi>.");
    }
}
