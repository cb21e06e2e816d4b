//! Registration requests and invitations. A step acts on the most recent one, whose link every actor can get hold of.

use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::link::{self, InvitationRequest, NewLink};
use woad_enrolment::invitation::{self, NewInvitation, RegistrationIds};
use woad_enrolment::registration::{self, NewRegistration, RegistrationDecision};
use woad_identity::lifecycle::invitation::Invitations;
use woad_identity::lifecycle::invitation::link::InvitationLinks;
use woad_identity::lifecycle::registration::RegistrationRequests;
use woad_identity::opaque_token::TokenHash;
use woad_identity::{InvitationId, RequestId, UserId};

use super::Performer::{GroupManager, Member, Visitor};
use super::{Call, Operation};
use crate::model::Rule;
use crate::outcome::{StepResult, attempt, require};
use crate::world::World;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("apply as <new-user> giving <a-name|a-name|a-users-id>", Visitor, 6, |world, call| {
        let id = call.facts.users.keys().next().filter(|_| call.word(1) == "a-users-id").map(UserId::to_string);
        submit(world, call, form(id.as_deref().unwrap_or(call.word(0)), call.address(0)))
    }),
    Operation::new("confirm the registration", Visitor, 6, |world, call| {
        let (token, random) = (registration_link(world)?, world.random());
        world.change(|tx, realm| registration::confirm(tx, realm, &token, random, &call.caller))
    }),
    Operation::new("<approve|approve|reject> the registration", GroupManager, 5, |world, call| {
        let (id, link) = (open_registration(world)?, world.new_emailed_link());
        let decision = match call.word(0) {
            "approve" => RegistrationDecision::Approve { labels: Vec::new() },
            _ => RegistrationDecision::Reject { reason: "No".into(), notify: true },
        };
        world.change(|tx, realm| registration::decide(tx, realm, id, &decision, &link, &call.caller))?;
        keep_welcome_link(world, &link)
    }),
    Operation::new("resend the registration email", GroupManager, 1, |world, call| {
        let (id, link) = (world.latest::<RegistrationRequests>(|_| true)?.key.1, world.new_emailed_link());
        world.change(|tx, realm| registration::resend(tx, realm, id, None, &link, &call.caller))?;
        keep_welcome_link(world, &link)
    }),
    Operation::new("offer the registration to <user>", GroupManager, 2, |world, call| {
        let (id, user, link) = (open_registration(world)?, call.user(0)?, world.new_emailed_link());
        world.change(|tx, realm| registration::offer_merge(tx, realm, id, user, &link, &call.caller))
    }),
    Operation::new("merge the registration", Member, 2, |world, call| {
        let token = registration_link(world)?;
        world.change(|tx, realm| registration::merge(tx, realm, &token, &call.caller))
    }),
    Operation::new("invite the newcomer <new-user> to <group>", GroupManager, 4, invite),
    Operation::new("register as <new-user> by invitation", Visitor, 3, |world, call| {
        let (token, link) = (invitation_link(world)?, world.new_emailed_link());
        let ids = RegistrationIds {
            request: RequestId::from_random(world.random()),
            user: UserId::from_random(world.random()),
        };
        let new = form(call.word(0), call.address(0));
        world.change(|tx, realm| invitation::register(tx, realm, &token, &new, ids, &link, &call.caller))?;
        Ok(attempt(world.keep_password_link(&link.token, None)).map(drop)?)
    }),
    Operation::new("invite <user> to <group>", GroupManager, 8, invite),
    Operation::new("accept the invitation", Member, 8, |world, call| {
        let (token, random) = (invitation_link(world)?, world.random());
        world.change(|tx, realm| invitation::accept(tx, realm, &token, random, &call.caller))
    }),
    Operation::new("<approve|approve|reject> the claim of the invitation", GroupManager, 4, |world, call| {
        let ((_, id), random) =
            (world.latest::<Invitations>(|invitation| !invitation.claimant.is_empty())?.key, world.random());
        world.change(|tx, realm| match call.word(0) {
            "approve" => invitation::approve_claim(tx, realm, id, random, &call.caller),
            _ => invitation::reject_claim(tx, &realm.key, id, &call.caller),
        })
    }),
    Operation::new("<resend|revoke> the invitation", GroupManager, 3, |world, call| {
        let ((_, id), link) = (world.latest::<Invitations>(|_| true)?.key, world.new_emailed_link());
        match call.word(0) {
            "resend" => world.change(|tx, realm| invitation::resend(tx, realm, id, &link, &call.caller)),
            _ => world.change(|tx, realm| invitation::revoke(tx, &realm.key, id, &call.caller)),
        }
    }),
    Operation::new("create an invitation link to <group>", GroupManager, 3, |world, call| {
        let new = NewLink { name: "Course".into(), groups: vec![call.group(0)?], max_uses: 2, expires_ms: None };
        let (id, token) = (InvitationId::from_random(world.random()), world.new_emailed_link().token.hash());
        world.change(|tx, realm| link::create(tx, &realm.key, &new, id, &token, &call.caller))
    }),
    Operation::new("request an invitation as <new-user>", Visitor, 2, |world, call| {
        let (token, randomness, email) = (shared_link(world)?, world.new_emailed_link(), call.address(0));
        let request = InvitationRequest { id: InvitationId::from_random(world.random()), email: &email, language: "" };
        world.change(|tx, realm| link::request_invitation(tx, realm, &token, &request, &randomness, &call.caller))
    }),
    Operation::new("use the invitation link", Member, 3, |world, call| {
        let token = shared_link(world)?;
        world.change(|tx, realm| link::join(tx, &realm.key, &token, &call.caller))
    }),
    Operation::new("revoke the invitation link", GroupManager, 1, |world, call| {
        let (_, id) = world.latest::<InvitationLinks>(|_| true)?.key;
        world.change(|tx, realm| link::revoke(tx, &realm.key, id, &call.caller))
    }),
];

fn form(name: &str, email: String) -> NewRegistration {
    NewRegistration {
        user_name: name.into(),
        given_name: "New".into(),
        family_name: "Member".into(),
        email,
        notes: "Please".into(),
        ..NewRegistration::default()
    }
}

/// Submits a registration request for the group that the realm offers, if any.
fn submit(world: &mut World, call: &Call<'_>, mut new: NewRegistration) -> StepResult {
    new.group =
        call.facts.rules.iter().find_map(|rule| if let Rule::RegistrationGroup(id) = rule { Some(*id) } else { None });
    let (id, user, link) =
        (RequestId::from_random(world.random()), UserId::from_random(world.random()), world.new_emailed_link());
    world.change(|tx, realm| registration::submit(tx, realm, &new, id, user, &link, &call.caller))
}

fn invite(world: &mut World, call: &Call<'_>) -> StepResult {
    let new = NewInvitation {
        email: call.address(0),
        name: String::new(),
        language: String::new(),
        groups: vec![call.group(1)?],
    };
    let (id, link) = (InvitationId::from_random(world.random()), world.new_emailed_link());
    world.change(|tx, realm| invitation::create(tx, realm, &new, id, &link, &call.caller))
}

/// Keeps the link with which a new user sets their first password, if one was sent.
fn keep_welcome_link(world: &mut World, link: &LinkRandomness) -> StepResult {
    Ok(attempt(world.keep_password_link(&link.token, Some(link.message_id_bytes))).map(drop)?)
}

fn open_registration(world: &World) -> StepResult<RequestId> {
    Ok(world.latest::<RegistrationRequests>(|request| request.status().unwrap().is_open())?.key.1)
}

fn find_link(world: &World, hash: &[u8]) -> StepResult<TokenHash> {
    require(world.emailed_links.iter().copied().find(|link| link.as_bytes() == hash), "such link")
}

fn registration_link(world: &World) -> StepResult<TokenHash> {
    find_link(world, &world.latest::<RegistrationRequests>(|request| !request.link_hash.is_empty())?.row.link_hash)
}

fn invitation_link(world: &World) -> StepResult<TokenHash> {
    find_link(world, &world.latest::<Invitations>(|_| true)?.row.token_hash)
}

fn shared_link(world: &World) -> StepResult<TokenHash> {
    find_link(world, &world.latest::<InvitationLinks>(|_| true)?.row.token_hash)
}
