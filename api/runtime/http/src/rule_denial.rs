//! Records that a sign-in rule has stopped a request, for all protocols.

use std::net::IpAddr;

use woad_identity::authentication::sign_in_rule::RuleDecision;
use woad_identity::events::rejection::DenialSource;
use woad_identity::{ClientId, RealmId};

use crate::Services;

impl Services {
    /// Logs and counts a rule's denial, and adds it to the audit log and the user's recent sign-ins. `client` is the
    /// requesting client, if there is one.
    pub fn record_rule_denial(
        &self,
        realm: &RealmId,
        decision: &RuleDecision,
        client: Option<ClientId>,
        ip: Option<IpAddr>,
    ) {
        let (client_id, sub) = (client.as_ref().map(ClientId::as_str), decision.user.map(tracing::field::display));
        tracing::info!(client_id, sub, reason = %decision, "a sign-in rule denied a request");
        self.metrics.extensions.record_rule_denial(realm.as_str());
        if let Some(user) = decision.user {
            let source = DenialSource::Rule { client: decision.client.clone(), name: decision.rule.clone() };
            self.rejections.record_denial(realm, user, source, client, ip);
        }
    }
}
