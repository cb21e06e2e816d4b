//! `POST /groups/{id}`: sets the expiry of the selected memberships or removes them, and undoes either action.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use raft_store_core::{Denied, Read as _, Tx, TxDecision};
use woad_enrolment::ending_membership::{ExtendError, extend};
use woad_enrolment::group_request::called;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access::Right;
use woad_identity::group::{MemberError, Span, add_member, remove_member};
use woad_identity::text::{one_line, trimmed};
use woad_identity::user::Provenance;
use woad_identity::{Decided, UserId};
use woad_ui::address;
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::last_day::end_of;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::before::{Before, Memberships, bring_back, memberships};
use super::members::LISTED;
use super::one::{self, Said};
use super::{About, lines};

/// The prefix of the checkbox names, which is followed by the user ID.
pub(super) const PERSON: &str = "person-";
/// The form field with the last day of membership.
pub(super) const ENDS: &str = "ends";
/// The form field that selects the action.
const ACT: &str = "act";
/// The form field that holds [`Before::text`].
const WERE: &str = "were";
/// The maximum number of characters of a name shown in an outcome message.
const NAME: usize = 40;

/// An action on a user's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    /// Adds the user, optionally until the given cluster time in ms.
    Add(Option<u64>),
    /// Sets the membership's expiry. Zero means never.
    End(u64),
    /// Removes the user from the group.
    Remove,
}

/// The reason a membership was left unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Why {
    /// The user has left the group or was deleted.
    Gone,
    /// The user is not in the parent group, and the caller may not add them to it.
    NotAbove,
    /// A membership cannot outlast the membership in the parent group.
    LongerThanAbove,
    /// The expiry is in the past.
    Over,
    /// The user is in too many groups.
    TooMany,
    /// The group grants permissions that the caller does not have.
    Outranked,
    /// The membership is managed by the user's identity source.
    Managed,
}

impl From<MemberError> for Why {
    fn from(error: MemberError) -> Self {
        match error {
            MemberError::NoSuchGroup | MemberError::NoSuchUser => Self::Gone,
            MemberError::TooMany => Self::TooMany,
            MemberError::Span => Self::Over,
            MemberError::Owned => Self::Managed,
        }
    }
}

impl From<ExtendError> for Why {
    fn from(error: ExtendError) -> Self {
        match error {
            ExtendError::NoMember => Self::Gone,
            ExtendError::Above => Self::LongerThanAbove,
            ExtendError::NotLater => Self::Over,
            ExtendError::Member(error) => error.into(),
        }
    }
}

impl Why {
    /// Returns a message that names the user.
    fn words(self, lang: Lang, name: String) -> String {
        match self {
            Self::Gone => lang.with("group-page-not-gone", "name", name),
            Self::NotAbove => lang.with("group-page-not-above", "name", name),
            Self::LongerThanAbove => lang.with("group-page-not-longer", "name", name),
            Self::Over => lang.with("group-page-not-over", "name", name),
            Self::TooMany => lang.with("group-page-not-many", "name", name),
            Self::Managed => lang.with("idm-membership", "name", name),
            Self::Outranked => lang.with("group-page-not-outranked", "name", name),
        }
    }
}

/// The result of an action on several users.
#[derive(Default)]
pub(super) struct Done {
    /// The names of the users whose membership changed.
    pub(super) changed: Vec<String>,
    /// The names of the users who needed no change.
    pub(super) same: Vec<String>,
    /// A message for each user who was skipped.
    pub(super) refused: Vec<String>,
    /// The data needed to undo the action.
    pub(super) before: Before,
}

impl Done {
    /// Builds the outcome, with a line per user. `changed` and `same` are keys of messages that take `$name`.
    pub(super) fn outcome(self, lang: Lang, about: &About, changed: &str, same: &str) -> Outcome {
        let good = self.refused.is_empty();
        let tell = |key: &str, name: String| {
            let mut args = FluentArgs::new();
            args.set("name", name);
            args.set("group", about.row.name.as_str());
            lang.format(key, &args)
        };
        let mut words = self.refused;
        words.extend(self.changed.into_iter().map(|name| tell(changed, name)));
        words.extend(self.same.into_iter().map(|name| tell(same, name)));
        let outcome = lines(words, good);
        match self.before.text().filter(|text| !text.is_empty()) {
            Some(text) => outcome.with_undo(about.href(), &[(ACT, "back"), (WERE, &text)]),
            None => outcome,
        }
    }
}

fn run(tx: &mut Tx<'_>, visitor: &Visitor, about: &About, person: UserId, act: Act) -> Decided<(), Why> {
    let (realm, group, caller) = (visitor.realm(), about.id, &visitor.caller);
    let put = |tx: &mut Tx<'_>, span| -> Decided<(), Why> {
        let done = add_member(tx, realm, person, group, span, Provenance::Administrator, caller)?;
        Ok(done.map(|done| done.map(drop).map_err(Why::from)))
    };
    let ends_ms = match act {
        Act::Remove => {
            return Ok(remove_member(tx, realm, person, group, caller)?.map(|done| done.map_err(Why::from)));
        }
        Act::Add(ends_ms) => return put(tx, ends_ms.map(|ends_ms| Span { starts_ms: 0, ends_ms })),
        Act::End(ends_ms) => ends_ms,
    };
    let own = visitor.see(tx, Right::ManageGroup(group))?.membership(person, group)?;
    let Some(own) = own.map(|own| own.row) else { return Ok(TxDecision::NoWrite(Err(Why::Gone))) };
    if ends_ms != 0 && ends_ms <= tx.now().0 {
        return Ok(TxDecision::NoWrite(Err(Why::Over)));
    }
    if own.ends_ms == ends_ms {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if own.ends_ms != 0 && (ends_ms == 0 || ends_ms > own.ends_ms) {
        // This also extends the subgroup memberships that would have expired with it.
        let done = extend(tx, realm, (person, group), ends_ms, caller)?;
        return Ok(done.map(|done| done.map_err(Why::from)));
    }
    put(tx, Some(Span { starts_ms: own.starts_ms, ends_ms }))
}

/// Applies an action to one user, or in a dry run only computes the change. Returns the memberships before and after.
async fn step(
    visitor: &Visitor,
    about: &About,
    person: UserId,
    act: Act,
    only_looks: bool,
) -> Result<Result<(Memberships, Memberships), Why>, PageError> {
    let (realm, caller) = (visitor.realm(), &visitor.caller);
    let stepped = |tx: &mut Tx<'_>| -> Decided<(Memberships, Memberships), Why> {
        let before = memberships(tx, realm, person, caller)?;
        let decision = run(tx, visitor, about, person, act)?;
        let after = memberships(tx, realm, person, caller)?;
        let decision = decision.map(|done| done.map(|()| (before, after)));
        Ok(if only_looks { TxDecision::NoWrite(decision.into_inner()) } else { decision })
    };
    let done = visitor.transact(|tx| match stepped(tx) {
        Err(abort) => match abort.denial() {
            // The denial concerns only this user: the caller's permission to manage the group was checked earlier.
            Some(Denied::Needs(_)) => Ok(TxDecision::NoWrite(Err(Why::NotAbove))),
            Some(Denied::Outranked) => Ok(TxDecision::NoWrite(Err(Why::Outranked))),
            _ => Err(abort),
        },
        decided => decided,
    });
    done.await
}

/// Applies an action to several users independently, so that a failure for one does not block the others.
pub(super) async fn each(visitor: &Visitor, about: &About, people: &[UserId], act: Act) -> Result<Done, PageError> {
    let names = visitor.read(|view| {
        let seen = visitor.see(view, Right::ManageGroup(about.id))?;
        people.iter().map(|person| Ok(seen.user(*person)?.map(|user| one_line(&called(&user.row), NAME)))).collect()
    });
    let names: Vec<Option<String>> = names.await?;
    let mut all = Done::default();
    for (person, name) in people.iter().zip(names) {
        // A user who has been deleted in the meantime has no name to report.
        let Some(name) = name else { continue };
        match step(visitor, about, *person, act, false).await? {
            Ok((before, after)) if before == after => all.same.push(name),
            Ok((before, after)) => {
                all.before.note(*person, &before, &after);
                all.changed.push(name);
            }
            Err(why) => all.refused.push(why.words(visitor.lang(), name)),
        }
    }
    Ok(all)
}

/// Returns the URL of the list page from which the form was submitted, at the same position.
pub(super) fn same_list(call: &PageCall) -> String {
    let at = |name| call.query.get(name).unwrap_or_default();
    address::with(call, &[("after", at("after"))])
}

/// Builds the confirmation for removing users. It is needed only if the undo data does not fit into a URL.
async fn question(visitor: &Visitor, about: &About, people: &[UserId]) -> Result<Option<Question>, PageError> {
    let mut before = Before::default();
    for person in people {
        if let Ok((were, are)) = step(visitor, about, *person, Act::Remove, true).await? {
            before.note(*person, &were, &are);
        }
    }
    let (lang, below) = (visitor.lang(), before.groups().saturating_sub(1));
    let sure = format!("{} {below}", people.len());
    if before.text().is_some() || visitor.is_sure(&sure) {
        return Ok(None);
    }
    let mut fields = vec![(ACT.to_owned(), "remove".to_owned())];
    fields.extend(people.iter().map(|person| (format!("{PERSON}{person}"), "true".to_owned())));
    Ok(Some(Question {
        title: lang.counted("group-page-remove-title", people.len()),
        words: vec![plain(&lang.counted("group-page-remove-below", below))],
        submit: lang.with("group-page-remove", "group", about.row.name.as_str()),
        action: same_list(&visitor.visit.call),
        fields,
        sure,
        back: same_list(&visitor.visit.call),
        ..Question::default()
    }))
}

/// Restores memberships to their state before an action.
async fn back(visitor: &Visitor, about: &About) -> Result<Response, PageError> {
    let before = Before::parse(visitor.form().get(WERE).unwrap_or_default());
    let before = before.ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let (realm, caller, mut refused) = (visitor.realm(), &visitor.caller, 0);
    for (person, were) in before.people() {
        let done = visitor.transact(|tx| match bring_back(tx, realm, (person, &were), caller) {
            Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => {
                Ok(TxDecision::NoWrite(false))
            }
            decided => Ok(decided?.map(|done| done.is_ok())),
        });
        refused += usize::from(!done.await?);
    }
    let lang = visitor.lang();
    let outcome = match refused {
        0 => Outcome::good(lang.text("group-page-back")),
        some => Outcome::bad(lang.counted("group-page-not-back", some)),
    };
    visitor.tell(&about.href(), outcome).await
}

/// `POST /groups/{id}`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    if visitor.only_shows() {
        return one::draw(&visitor, &about, Said::default()).await;
    }
    let (lang, form) = (visitor.lang(), visitor.form());
    let act = form.get(ACT).unwrap_or_default();
    if act == "back" {
        return back(&visitor, &about).await;
    }
    let chosen = form.parameters().iter().filter_map(|(name, _)| UserId::parse(name.strip_prefix(PERSON)?).ok());
    let chosen: Vec<UserId> = chosen.take(LISTED).collect();
    if chosen.is_empty() {
        return one::draw(&visitor, &about, Said::refusal(lang.text("group-page-nobody"))).await;
    }
    let (act, changed, same) = match act {
        "remove" => {
            if let Some(question) = question(&visitor, &about, &chosen).await? {
                return visitor.ask(about.here, question).await;
            }
            (Act::Remove, "group-page-removed", "group-page-was-out")
        }
        "end" => match trimmed(form.get(ENDS).unwrap_or_default()) {
            "" => (Act::End(0), "group-page-endless", "group-page-was-endless"),
            day => match end_of(day) {
                Some(ends_ms) => (Act::End(ends_ms), "group-page-ends", "group-page-was-ending"),
                None => {
                    return one::draw(&visitor, &about, Said::fault(ENDS, lang.text("group-requests-no-day"))).await;
                }
            },
        },
        _ => return Err(visitor.visit.fail(PageFault::BadRequest)),
    };
    let outcome = each(&visitor, &about, &chosen, act).await?.outcome(lang, &about, changed, same);
    visitor.tell(&same_list(&visitor.visit.call), outcome).await
}
