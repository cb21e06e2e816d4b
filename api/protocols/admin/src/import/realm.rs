//! Imports realm-wide records: keys, scopes, the acceptable use policy, identity sources and policies.

use woad_admin_api::Secret;
use woad_admin_api::exchange::ExchangePolicy;
use woad_admin_api::idm::Settings;
use woad_admin_api::policy::Policy;
use woad_admin_api::rules::SetRules;
use woad_admin_api::scope::RealmScope;
use woad_identity::exchange::policy as exchange;
use woad_identity::keys::{self, GeneratedKey};
use woad_identity::policy::{self, PolicyFields};
use woad_identity::realm_scope::{self, NewRealmScope};
use woad_identity::scope::system::{Power, SYSTEM_SCOPES};
use woad_identity::step::Step as _;
use woad_identity::{ManagerId, import, rules, text};
use zeroize::Zeroizing;

use super::{Carried, Halt, Importing, bytes, refused};

/// Maximum length of a scope's description, in characters.
const MAX_DESCRIPTION: usize = 256;

impl Importing<'_, '_, '_> {
    fn keys(&mut self, all: &[GeneratedKey], signs: bool) -> Result<Carried, Halt> {
        let signs = all.first().map(|key| key.kid.clone()).filter(|_| signs);
        match keys::import(self.tx, &self.realm.key, all, signs.as_ref(), self.caller)?.into_inner() {
            Err(keys::TakeError::Exists(_)) => Ok(Carried { was_there: true, ..Carried::default() }),
            taken => taken.map(|()| Carried::default()).map_err(refused),
        }
    }

    pub(super) fn keystore(&mut self, keystore: &Secret, signs: bool) -> Result<Carried, Halt> {
        self.keys(&keys::read_keystore(&keystore.0).map_err(refused)?, signs)
    }

    pub(super) fn private_key(&mut self, kid: &str, der: &Secret, signs: bool) -> Result<Carried, Halt> {
        self.keys(&[keys::read_private_key(kid, &Zeroizing::new(bytes(&der.0)?)).map_err(refused)?], signs)
    }

    /// Imports a scope. The source's values take precedence, but a privileged scope stays restricted.
    pub(super) fn scope(&mut self, scope: &RealmScope) -> Result<Carried, Halt> {
        let usual = SYSTEM_SCOPES.iter().find(|usual| usual.value == scope.scope);
        if usual.is_some_and(|usual| usual.restricted) || Power::of(&scope.scope) != Power::None {
            let notes = Vec::from_iter((!scope.restricted).then(|| "stays restricted: it grants privileges".to_owned()));
            return Ok(Carried { was_there: true, notes, ..Carried::default() });
        }
        let new = NewRealmScope {
            value: scope.scope.clone(),
            // The web pages have their own translated descriptions for system scopes.
            description: if usual.is_some() {
                String::new()
            } else {
                text::one_line(&scope.description, MAX_DESCRIPTION)
            },
            restricted: scope.restricted,
            default: scope.default && !scope.restricted,
            path: scope.path,
        };
        match realm_scope::describe(self.tx, &self.realm.key, &new, self.caller)?.into_inner() {
            // Group scopes are built into every realm.
            Err(_) if scope.scope.starts_with("wlcg.groups") && !scope.restricted => {
                Ok(Carried { was_there: true, ..Carried::default() })
            }
            described => described.map(|()| Carried::default()).map_err(refused),
        }
    }

    pub(super) fn rules(&mut self, given: &SetRules, since_ms: u64) -> Result<Carried, Halt> {
        if rules::get(self.tx, &self.realm.key)?.is_some() {
            return Err(refused("the realm already has an acceptable use policy"));
        }
        let patch = crate::rules::patch(given)?;
        Carried::unless_there(import::rules(self.tx, &self.realm.key, (&patch, since_ms), self.caller).step())
    }

    pub(super) fn identity_manager(&mut self, id: &str, preset: &str, settings: &Settings) -> Result<Carried, Halt> {
        let (id, change) =
            (ManagerId::parse(id).map_err(refused)?, crate::identity_managers::change(Some(preset), settings, None));
        Carried::unless_there(woad_identity_sources::save(self.tx, (&self.realm.key, &id), &change, self.caller).step())
    }

    pub(super) fn no_permit_all(&mut self) -> Result<Carried, Halt> {
        for stored in self.call.see(self.tx, &self.realm.key)?.policies()? {
            let fields = PolicyFields { description: PolicyFields::permit_all().description, ..stored.row.fields()? };
            if fields == PolicyFields::permit_all() {
                policy::delete(self.tx, &self.realm.key, stored.key.1, None, self.caller).step()?;
                break;
            }
        }
        Ok(Carried::default())
    }

    pub(super) fn scope_policy(&mut self, given: &Policy) -> Result<Carried, Halt> {
        let user = given.user.as_deref().map(|key| self.person(key)).transpose()?.map(|id| id.to_string());
        let group = given.group.as_deref().map(|key| self.group(key)).transpose()?.map(|id| id.to_string());
        let fields = crate::policies::fields(
            &Policy { user, group, ..given.clone() },
            self.call.see(self.tx, &self.realm.key)?,
        )?;
        Carried::unless_there(policy::create(self.tx, &self.realm.key, &fields, self.caller).step())
    }

    pub(super) fn exchange_policy(&mut self, given: &ExchangePolicy) -> Result<Carried, Halt> {
        for client in given.from.iter().chain(&given.to) {
            self.client(client)?;
        }
        let fields = crate::exchange_policies::fields(given)?;
        Carried::unless_there(exchange::create(self.tx, &self.realm.key, &fields, self.caller).step())
    }
}
