//! Lists what a change of the issuer would break in a realm, and what would have to be updated.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_settings::source_setting::SourceKind;

use super::record::{Realm, Realms};
use super::set_issuer::{IssuerChange, SetIssuerError, build_row, for_each_client};
use crate::access::{self, Caller, Permission};
use crate::authentication::factor::{RelyingParty, SecondFactors};
use crate::events::subscription::SubscriptionsOfRealm;
use crate::ids::{RealmId, UserId};
use crate::protocols::federation_key::SamlKeys;
use crate::protocols::saml_idp;
use crate::tokens::discovery::endpoint_url;
use crate::users::{identity_source, user};

/// The number of users' second factors that are read at a time.
const PAGE_SIZE: usize = 500;
/// The maximum number of locked-out users who are listed by name.
const MAX_NAMED_USERS: usize = 10;

/// One consequence of changing the issuer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuerImpact {
    /// A stable identifier for the affected feature.
    pub topic: &'static str,
    /// A description of the consequence and the recommended action.
    pub message: String,
}

/// The effects of a change of the issuer that has not been made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuerPreview {
    /// The current issuer.
    pub current_issuer: String,
    /// The time until which the current issuer would be accepted, as cluster time in ms.
    pub accepted_until_ms: u64,
    /// The consequences for the features that the realm uses.
    pub impacts: Vec<IssuerImpact>,
}

/// Validates a change of the issuer and describes its effects. Reads all clients of the realm and, if the host changes,
/// all second factors.
///
/// # Errors
/// Inner error: see [`SetIssuerError`]. Outer error: when the caller is not an operator, or storage fails.
pub fn preview_issuer(
    view: &View<'_>,
    id: &RealmId,
    change: &IssuerChange,
    caller: &Caller,
) -> Result<Result<IssuerPreview, SetIssuerError>, AbortError> {
    access::authorize(view, id, caller, Permission::Operate)?;
    let Some(old) = super::get(view, id)? else { return Ok(Err(SetIssuerError::NotFound)) };
    let new = match build_row(view, &old, change, caller)? {
        Ok(new) => new,
        Err(error) => return Ok(Err(error)),
    };
    let mut list = ImpactList { view, old: &old, new: &new, impacts: Vec::new() };
    list.add_passkeys()?;
    list.add_clients()?;
    list.add_federation_and_streams()?;
    if list.changes_origin() {
        list.add_sources()?;
        list.add_host_change();
    }
    let accepted_until_ms = new.previous_issuers.first().map_or(0, |previous| previous.accepted_until_ms);
    Ok(Ok(IssuerPreview { current_issuer: old.row.issuer.clone(), accepted_until_ms, impacts: list.impacts }))
}

/// The impacts found so far, with the realm before and after the change.
struct ImpactList<'a> {
    view: &'a View<'a>,
    old: &'a StoredRecord<Realms>,
    new: &'a Realm,
    impacts: Vec<IssuerImpact>,
}

impl ImpactList<'_> {
    fn add(&mut self, topic: &'static str, message: String) {
        self.impacts.push(IssuerImpact { topic, message });
    }

    /// Adds an impact that concerns a number of objects, unless there are none.
    fn add_counted(&mut self, topic: &'static str, objects: &str, count: usize, effect: &str) {
        if count > 0 {
            self.add(topic, format!("{objects}: {count}. {effect}"));
        }
    }

    fn new_url(&self, path: &str) -> String {
        endpoint_url(&self.new.issuer, path)
    }

    /// Returns whether the URLs of the endpoints change. They do not depend on the issuer's path.
    fn changes_origin(&self) -> bool {
        endpoint_url(&self.old.row.issuer, "") != self.new_url("")
    }

    fn add_passkeys(&mut self) -> Result<(), AbortError> {
        let [old_id, new_id] =
            [&self.old.row, self.new].map(|realm| RelyingParty::from_realm(realm).map(|party| party.id));
        if old_id == new_id {
            return Ok(());
        }
        let (mut affected, mut with_codes_only) = (0, 0);
        let mut locked_out: Vec<UserId> = Vec::new();
        let mut after = None;
        loop {
            let page = self.view.scan::<SecondFactors>(&self.old.key, after.as_ref(), PAGE_SIZE)?;
            let Some(last) = page.last() else { break };
            after = Some(last.key.clone());
            for StoredRecord { key, row, .. } in &page {
                let has_passkey_for =
                    |id: Option<&String>| row.passkeys.iter().any(|passkey| Some(&passkey.rp_id) == id);
                if !has_passkey_for(old_id.as_ref()) {
                    continue;
                }
                affected += 1;
                match (row.app.is_some() || has_passkey_for(new_id.as_ref()), row.recovery_codes.is_empty()) {
                    (true, _) => {}
                    (false, false) => with_codes_only += 1,
                    (false, true) => locked_out.push(key.1),
                }
            }
        }
        let effect = format!("Passkeys belong to the host {}, so users must add new ones.", old_id.unwrap_or_default());
        self.add_counted("passkeys", "Users whose passkeys stop working", affected, &effect);
        let effect = "They can sign in only with a recovery code, or after `woadctl user factor reset`.";
        self.add_counted("recovery-codes", "Users with no other second factor", with_codes_only, effect);
        let mut names = Vec::new();
        for id in locked_out.iter().take(MAX_NAMED_USERS) {
            names.extend(user::get(self.view, &self.old.key, *id)?.map(|user| user.row.user_name));
        }
        let effect = format!(
            "They have no other second factor and no recovery code, and need `woadctl user factor reset`: {}{}",
            names.join(", "),
            if locked_out.len() > MAX_NAMED_USERS { " and others" } else { "" }
        );
        self.add_counted("locked-out", "Users who will be locked out", locked_out.len(), &effect);
        Ok(())
    }

    fn add_clients(&mut self) -> Result<(), AbortError> {
        let (mut oauth, mut saml, mut workloads, mut proxies) = (0, 0, 0, 0);
        for_each_client(self.view, &self.old.key, |client| {
            saml += usize::from(client.saml.is_some());
            oauth += usize::from(client.saml.is_none());
            workloads += usize::from(!client.workload_issuer.is_empty());
            proxies += usize::from(!client.forward_auth_origins.is_empty());
        })?;
        let effect = "All new tokens have the new issuer, so applications and services reject them until they are \
                      configured with it. Those that identify users by issuer and subject must migrate their accounts.";
        self.add_counted("clients", "OAuth clients", oauth, effect);
        let effect = "Their workload tokens need the new issuer as their audience before the old one is retired.";
        self.add_counted("workloads", "Clients with a workload identity", workloads, effect);
        if !self.changes_origin() {
            return Ok(());
        }
        let effect = "Point their proxies at the new host before you remove the old one.";
        self.add_counted("forward-auth", "Applications behind forward authentication", proxies, effect);
        if saml > 0 || self.view.get::<SamlKeys>(&self.old.key)?.is_some() {
            let entity_id = self.new_url(saml_idp::METADATA_PATH);
            let message = format!(
                "The entity ID of the SAML identity provider becomes {entity_id}. Sign-ins fail until each application \
                 ({saml}) and federation has loaded the new metadata from that URL."
            );
            self.add("saml-idp", message);
        }
        Ok(())
    }

    fn add_federation_and_streams(&mut self) -> Result<(), AbortError> {
        if !(self.new.federation_anchors.is_empty() && self.new.federation_authorities.is_empty()) {
            let message = "The issuer is the realm's entity ID in OpenID Federation. Its superiors must register the \
                           new one, and its trust marks must be issued again.";
            self.add("openid-federation", message.to_owned());
        }
        for subscription in self.view.all::<SubscriptionsOfRealm>(&self.old.key)? {
            if subscription.row.kind == "ssf" {
                let message = format!(
                    "The receiver of the Shared Signals stream {} must accept the new issuer, also in subjects.",
                    subscription.key.1
                );
                self.add("shared-signals", message);
            }
        }
        Ok(())
    }

    fn add_sources(&mut self) -> Result<(), AbortError> {
        for StoredRecord { key: (_, id), row, .. } in identity_source::list(self.view, &self.old.key)? {
            let origin = self.new_url("");
            if [SourceKind::Oidc, SourceKind::OAuth2].iter().any(|kind| kind.name() == row.kind) {
                let message = format!(
                    "Sign-ins through the identity source {id} fail until its provider allows the redirect URI at \
                     {origin}, which `woadctl source show` will print."
                );
                self.add("redirect-uri", message);
            }
            if row.kind == SourceKind::Saml.name() {
                let message = format!(
                    "Sign-ins through the identity source {id} fail until its identity providers have the new metadata \
                     at {origin}/saml/metadata/{id}. If the entity ID changes with it, they may send other identifiers \
                     for the same users."
                );
                self.add("saml-sp", message);
            }
            if row.accepts_scim {
                let message = format!(
                    "Point the SCIM client of the identity source {id} at {origin} before you remove the old host."
                );
                self.add("scim", message);
            }
        }
        Ok(())
    }

    fn add_host_change(&mut self) {
        let origin = self.new_url("");
        self.add("host", format!("DNS, the TLS certificate and any reverse proxy must already serve {origin}."));
        let message = "Browsers keep sessions and trusted devices per host, so users must sign in again at a new host \
                       name. So must users of `woadctl login`.";
        self.add("sessions", message.to_owned());
        let message = "Links in emails that were sent or queued, and invitation links, work only while the old host \
                       stays among the realm's host names.";
        self.add("email-links", message.to_owned());
    }
}
