//! `POST /requests/invitations`: creates or updates an invitation.

use aws_lc_rs::digest::{SHA256, digest};
use axum::response::Response;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::StatusCode;
use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use woad_enrolment::OfferedGroup;
use woad_enrolment::invitation::{self, InviteError, NewInvitation};
use woad_enrolment::letter::Fresh;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::access::{self, Caller, Right};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::{self, Realms};
use woad_identity::text::{fold, trimmed};
use woad_identity::{GroupId, InvitationId};
use woad_ui::visitor::Visitor;

use super::invitations::{Said, draw};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::page;
use woad_ui::text::Lang;
use woad_ui::visit::Visit;

const EMAIL: &str = "email";
const NAME: &str = "name";
/// The field with comma-separated full group names.
const GROUPS: &str = "groups";
/// The prefix of the checkbox names for individual groups; the group's ID follows.
const GROUP: &str = "group-";
const LANGUAGE: &str = "language";
/// The field with a nonce that identifies the page, so that submitting its form twice creates only one invitation.
const ONCE: &str = "once";

/// The form for inviting a user.
pub(super) struct InviteForm {
    pub(super) once: String,
    pub(super) email: Input,
    pub(super) name: Input,
    /// The group checkboxes: the field name, the group name, and whether it is checked.
    pub(super) groups: Vec<(String, String, bool)>,
    /// The input for additional groups; `None` if this user may invite only to the groups above.
    pub(super) further: Option<Input>,
    /// The language options: the tag, the name, and whether it is selected.
    pub(super) languages: Vec<(&'static str, &'static str, bool)>,
    pub(super) faults: Faults,
}

impl InviteForm {
    pub(super) fn new(visit: &Visit, groups: Vec<OfferedGroup>, all: bool, once: [u8; 16]) -> Self {
        let (lang, form) = (visit.lang, &visit.call.form);
        let sent = |name: &str| form.get(name).unwrap_or_default().to_owned();
        let chosen = form.get(LANGUAGE).unwrap_or(lang.tag());
        let tick = |group: OfferedGroup| {
            let field = format!("{GROUP}{}", group.id);
            let ticked = form.has(&field);
            (field, group.full_name, ticked)
        };
        Self {
            once: form.get(ONCE).map_or_else(|| BASE64_URL_SAFE_NO_PAD.encode(once), str::to_owned),
            email: Input {
                value: sent(EMAIL),
                typed: Typed::Line("email"),
                ..Input::line(EMAIL, lang.text("register-email"), "off")
            },
            name: Input {
                value: sent(NAME),
                hint: lang.text("invite-name-hint"),
                required: false,
                max: 100,
                ..Input::line(NAME, lang.text("account-name"), "off")
            },
            groups: groups.into_iter().map(tick).collect(),
            further: all.then(|| Input {
                value: sent(GROUPS),
                hint: lang.text("invite-groups-hint"),
                required: false,
                max: 2048,
                ..Input::line(GROUPS, lang.text("invite-groups"), "off")
            }),
            languages: Lang::ALL.map(|one| (one.tag(), one.name(), one.tag() == chosen)).into(),
            faults: Faults::none(),
        }
    }
}

/// The action that the form requests.
enum Act {
    Invite,
    Again(InvitationId),
    Withdraw(InvitationId),
    Allow(InvitationId),
    TurnDown(InvitationId),
}

impl Act {
    fn of(form: &Form) -> Option<Self> {
        let id = || form.get("invitation").and_then(|id| InvitationId::parse(id).ok());
        match form.get("act")? {
            "invite" => Some(Self::Invite),
            "again" => id().map(Self::Again),
            "withdraw" => id().map(Self::Withdraw),
            "allow" => id().map(Self::Allow),
            "turn-down" => id().map(Self::TurnDown),
            _ => None,
        }
    }
}

/// Derives the invitation ID from the page's nonce and the email address, so that resubmitting the form refers to the
/// same invitation.
fn id(once: &str, email: &str) -> InvitationId {
    let hash = digest(&SHA256, format!("{once} {}", fold::email(email)).as_bytes());
    let mut first = [0; 16];
    first.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
    InvitationId::from_random(first)
}

/// Resolves the groups in the form, or returns a name that matches no group.
fn groups(
    read: &impl Read,
    realm: &Stored<Realms>,
    form: &Form,
    caller: &Caller,
) -> Result<Result<Vec<GroupId>, String>, Abort> {
    let ticked = form.parameters().iter().filter_map(|(name, _)| GroupId::parse(name.strip_prefix(GROUP)?).ok());
    let mut all: Vec<GroupId> = ticked.collect();
    let seen = access::see(read, &realm.key, caller, Right::ReadGroups)?;
    for name in form.get(GROUPS).unwrap_or_default().split(',').map(trimmed).filter(|name| !name.is_empty()) {
        match seen.group_by_full_name(name.trim_matches('/'))? {
            Some(group) => all.push(group.key.1),
            None => return Ok(Err(name.to_owned())),
        }
    }
    Ok(Ok(all))
}

/// The reason why an invitation action failed, shown for the whole form or beside the invalid field.
enum Refused {
    Group(String),
    Domain(InviteError),
}

fn said(lang: Lang, refused: Refused) -> Said {
    let said = Said { status: StatusCode::BAD_REQUEST, ..Said::default() };
    let of = |field: &'static str, words: String| Faults::one(field, words);
    match refused {
        Refused::Group(name) => Said { faults: of(GROUPS, lang.with("invite-no-group", "name", name)), ..said },
        Refused::Domain(InviteError::Mail(OutboxError::Address)) => {
            Said { faults: of(EMAIL, lang.text("register-no-email")), ..said }
        }
        Refused::Domain(InviteError::TooManyGroups) => {
            Said { refusal: Some(lang.with("invite-too-many", "count", invitation::MAX_GROUPS)), ..said }
        }
        Refused::Domain(InviteError::NoSuchGroup | InviteError::Gone(_)) => {
            Said { refusal: Some(lang.text("invite-gone")), ..said }
        }
        Refused::Domain(InviteError::Mail(_)) => Said { refusal: Some(lang.text("invite-no-mail")), ..said },
    }
}

fn run(
    tx: &mut Tx<'_>,
    visit: &Visit,
    act: &Act,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<TxDecision<Result<&'static str, Refused>>, Abort> {
    let gone = || Refused::Domain(InviteError::Gone(invitation::NoInvitation));
    let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(Err(gone()))) };
    let decided = match act {
        Act::Invite => {
            let form = &visit.call.form;
            let groups = match groups(tx, &realm, form, caller)? {
                Ok(groups) => groups,
                Err(name) => return Ok(TxDecision::NoWrite(Err(Refused::Group(name)))),
            };
            let sent = |name: &str| form.get(name).unwrap_or_default().to_owned();
            let new = NewInvitation { email: sent(EMAIL), name: sent(NAME), language: sent(LANGUAGE), groups };
            let id = id(&sent(ONCE), trimmed(&new.email));
            invitation::create(tx, &realm, &new, id, fresh, caller)?.map(|done| done.map(|_| "invited"))
        }
        Act::Again(id) => invitation::send_again(tx, &realm, *id, fresh, caller)?.map(|done| done.map(|_| "again")),
        Act::Withdraw(id) => invitation::withdraw(tx, &realm.key, *id, caller)?
            .map(|done| done.map(|()| "withdrawn").map_err(InviteError::from)),
        Act::Allow(id) => invitation::allow(tx, &realm, *id, fresh.message, caller)?
            .map(|done| done.map(|()| "allowed").map_err(InviteError::from)),
        Act::TurnDown(id) => invitation::turn_down(tx, &realm.key, *id, caller)?
            .map(|done| done.map(|()| "turned-down").map_err(InviteError::from)),
    };
    Ok(decided.map(|done| done.map_err(Refused::Domain)))
}

/// Creates, resends or revokes an invitation, or approves or rejects a claim on it.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Said::default()).await;
    }
    let visit = &visitor.visit;
    let act = Act::of(&visit.call.form).ok_or_else(|| visit.fail(PageFault::BadRequest))?;
    let fresh = Fresh::new(visit.random()?, visit.random()?);
    match visitor.transact(|tx| run(tx, visit, &act, &fresh, &visitor.caller)).await? {
        Ok(done) => Ok(page::see_other(&format!("/requests/invitations?done={done}"))),
        Err(refused) => draw(&visitor, said(visit.lang, refused)).await,
    }
}
