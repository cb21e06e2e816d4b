//! Requests to link a certificate, and stored proxies.

use raft_store_core::Timestamp;
use woad_enrolment::certificate_request::{self, CertificateDecision, NewCertificateRequest};
use woad_identity::RequestId;
use woad_identity::lifecycle::certificate_request::CertificateRequests;
use woad_identity::users::user::{CertificateIdentity, stored_proxy};

use super::Performer::{Browser, Member, Operator, UserAdministrator};
use super::{Call, Operation, settings};
use crate::outcome::{StepResult, Violation, require};
use crate::script::Actor;
use crate::world::{CA_NAMES, DAY_MS, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("request to link a certificate", Member, 2, |world, call| {
        let (user, id, random) = (call.actor()?, RequestId::from_random(world.random()), world.random());
        let identity = CertificateIdentity::from_names(&format!("CN=Robot,CN={user},O=Grid"), CA_NAMES[0]).unwrap();
        let new = NewCertificateRequest { id, identity: &identity, label: "robot", notes: "" };
        world.change(|tx, realm| certificate_request::create(tx, realm, user, new, random, &call.caller))
    }),
    Operation::new("cancel the certificate request", Member, 1, |world, call| {
        let request = world.latest::<CertificateRequests>(|_| true)?;
        world.change(|tx, realm| certificate_request::cancel(tx, &realm.key, request.key.1, &call.caller))?;
        let owner = request.row.user().unwrap();
        if call.authority.user != Some(owner) && !call.authority.can_control_user(call.facts, owner) {
            return Err(Violation::new("escalation", format!("the actor cancelled a request of {owner:?}")).into());
        }
        Ok(())
    }),
    Operation::new("<approve|reject> the certificate request", UserAdministrator, 2, |world, call| {
        let (id, random) = (world.latest::<CertificateRequests>(|_| true)?.key.1, world.random());
        let decision =
            if call.word(0) == "approve" { CertificateDecision::Approve } else { CertificateDecision::Reject("No") };
        world.change(|tx, realm| certificate_request::decide(tx, realm, id, decision, random, &call.caller))
    }),
    Operation::new("allow proxies for <0|3600|3600> seconds", Operator, 1, |world, call| {
        settings::set(world, call, "proxy_certificate_seconds", call.word(0).parse::<u32>().unwrap())
    }),
    Operation::new("store a proxy", Member, 1, |world, call| {
        let id = call.actor()?;
        // The domain does not parse the file, so the user's ID can stand for it.
        let (identity, file, expires) = (world.certificate_of(id)?, id.to_string(), Timestamp(call.facts.now + DAY_MS));
        world.change(|tx, realm| stored_proxy::store(tx, realm, id, (&identity, &file, expires), &call.caller))
    }),
    Operation::new("let <portal|portal|wiki> obtain their proxy", Browser, 1, obtain_proxy),
    Operation::new("delete their stored proxies", Member, 1, |world, call| {
        let id = call.actor()?;
        world.change(|tx, realm| stored_proxy::delete(tx, &realm.key, id, &call.caller))
    }),
];

/// Obtaining a proxy changes no fact, so this operation checks its own result.
fn obtain_proxy(world: &mut World, call: &Call<'_>) -> StepResult {
    let (id, client) = (call.actor()?, world.authenticate_client(call.word(0))?);
    let caller = world.authenticate(call.facts, &Actor::UserToken(call.facts.user_names[&id].clone()), true)?;
    let is_own_token = caller.secret.is_some_and(|token| token.client == call.word(0));
    let proxies =
        world.query(|view, realm| stored_proxy::unseal_for_client(view, &realm.key, &client, None, &caller.caller))?;
    let proxy = require(proxies.first(), "stored proxy")?;
    world.change(|tx, realm| stored_proxy::record_issue(tx, realm, &client, (proxy, "1"), &caller.caller))?;
    if !is_own_token || *proxy.pem != id.to_string() {
        return Err(Violation::new(
            "escalation",
            format!("{} obtained a proxy that was not meant for it", call.word(0)),
        )
        .into());
    }
    Ok(())
}
