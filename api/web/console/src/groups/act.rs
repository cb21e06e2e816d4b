//! `POST /groups/{id}`: a last day for those who were chosen, or they leave the group; and the way back from both.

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

/// How the names of the boxes begin; the person's id follows.
pub(super) const PERSON: &str = "person-";
/// The last day in the group.
pub(super) const ENDS: &str = "ends";
/// Says what to do.
const ACT: &str = "act";
/// Holds [`Before::text`].
const WERE: &str = "were";
/// Characters of a name that an outcome tells.
const NAME: usize = 40;

/// What is done with somebody's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    /// They join, until this time if there is one: cluster time in ms.
    Add(Option<u64>),
    /// Their membership ends at this time; zero: never.
    End(u64),
    /// They leave.
    Remove,
}

/// Why a membership stays as it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Why {
    /// The person has left, or is deleted.
    Gone,
    /// They are not in the group above, and whoever asks can't put them there.
    NotAbove,
    /// Nobody is in a group for longer than in the one above.
    LongerThanAbove,
    /// It would be over already.
    Over,
    /// They are in too many groups.
    TooMany,
    /// The group gives rights that whoever asks has not.
    Outranked,
    /// The membership comes from their identity manager.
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
    /// In words that name the person.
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

/// What became of a step for several people.
#[derive(Default)]
pub(super) struct Done {
    /// Those for whom it was done, by name.
    pub(super) changed: Vec<String>,
    /// Those for whom all was so already.
    pub(super) same: Vec<String>,
    /// Why it was not done for others.
    pub(super) refused: Vec<String>,
    /// The way back.
    pub(super) before: Before,
}

impl Done {
    /// What is told, each by name. `changed` and `same` are messages about a `$name`.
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
        // With the memberships below that would have ended with it.
        let done = extend(tx, realm, (person, group), ends_ms, caller)?;
        return Ok(done.map(|done| done.map_err(Why::from)));
    }
    put(tx, Some(Span { starts_ms: own.starts_ms, ends_ms }))
}

/// Takes a step for one person, or only looks what it would change.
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
            // Only for this person: that the visitor manages the group was seen before.
            Some(Denied::Needs(_)) => Ok(TxDecision::NoWrite(Err(Why::NotAbove))),
            Some(Denied::Outranked) => Ok(TxDecision::NoWrite(Err(Why::Outranked))),
            _ => Err(abort),
        },
        decided => decided,
    });
    done.await
}

/// Takes a step for several people, each by itself: one for whom it can't be done keeps none of the others back.
pub(super) async fn each(visitor: &Visitor, about: &About, people: &[UserId], act: Act) -> Result<Done, PageError> {
    let names = visitor.read(|view| {
        let seen = visitor.see(view, Right::ManageGroup(about.id))?;
        people.iter().map(|person| Ok(seen.user(*person)?.map(|user| one_line(&called(&user.row), NAME)))).collect()
    });
    let names: Vec<Option<String>> = names.await?;
    let mut all = Done::default();
    for (person, name) in people.iter().zip(names) {
        // Whoever is deleted by now has no name to be told.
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

/// The list from which somebody sent the form, at the same place.
pub(super) fn same_list(call: &PageCall) -> String {
    let at = |name| call.query.get(name).unwrap_or_default();
    address::with(call, &[("after", at("after"))])
}

/// What to ask before people leave, if there is no way back that an address has room for.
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

/// Makes memberships what they were before a step.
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
