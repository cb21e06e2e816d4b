//! The dashboard's pending tasks, each a line with one button. A task is shown only to users who can act on it.

use fluent_bundle::FluentArgs;
use raft_store_core::{Abort, Read as _, View};
use woad_enrolment::Waiting;
use woad_identity::access::{Right, Seen};
use woad_identity::last_use::{self, Moment};
use woad_identity::listing::OfRealm;
use woad_identity::realm::Admission;
use woad_identity::step::NoStep;
use woad_identity::{UserId, outbox, rules};
use woad_ui::moment;
use woad_ui::support;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use crate::identity_managers;
use crate::people::filter;

/// The maximum number of expiring accounts that are checked for recent use.
const LOOKED_UP: usize = 500;
/// An account counts as in use if its user signed in within this time.
const LATELY_MS: u64 = 7 * 86_400_000;

/// A pending task on the dashboard.
pub(super) struct Need {
    /// The task's summary.
    pub(super) words: String,
    /// Further details; may be empty.
    pub(super) detail: String,
    /// The URL and label of the button; `None` if the task cannot be resolved in the console.
    pub(super) button: Option<(String, String)>,
}

impl Need {
    fn new(words: String, detail: String, href: &str, button: String) -> Self {
        Self { words, detail, button: Some((href.to_owned(), button)) }
    }
}

/// Lists the requests that await the caller's decision.
pub(super) fn decisions(view: &View<'_>, visitor: &Visitor) -> Result<Vec<Need>, Abort> {
    let (lang, now) = (visitor.lang(), view.now().0);
    let waiting = Waiting::of(view, &visitor.visit.call.realm, &visitor.caller)?;
    let since = |count: usize, first: Option<u64>| {
        let mut args = FluentArgs::new();
        args.set("count", count);
        args.set("span", moment::span(lang, now.saturating_sub(first.unwrap_or(now)) / 1000));
        lang.format("overview-waited", &args)
    };
    let mut needs = Vec::new();
    let (people, requests) = (waiting.registrations, waiting.group_requests);
    if people != 0 {
        let words = lang.with("overview-registrations", "count", people);
        let since = since(people, waiting.first_registration_ms);
        needs.push(Need::new(words, since, "/requests", lang.text("overview-review")));
    }
    if requests != 0 {
        let words = lang.with("overview-group-requests", "count", requests);
        let since = since(requests, waiting.first_group_request_ms);
        needs.push(Need::new(words, since, "/requests/groups", lang.text("overview-review")));
    }
    if waiting.claims != 0 {
        let words = lang.with("overview-claims", "count", waiting.claims);
        let detail = lang.text("overview-claims-detail");
        needs.push(Need::new(words, detail, "/requests/invitations", lang.text("overview-decide")));
    }
    Ok(needs)
}

/// Lists the tasks that only administrators can resolve.
pub(super) fn affairs(view: &View<'_>, visitor: &Visitor) -> Result<Vec<Need>, Abort> {
    if !visitor.has(view, Right::Administer)? {
        return Ok(Vec::new());
    }
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let mut needs = Vec::new();
    if last_use::at(view, &realm.key, Moment::Asked)?.is_some() {
        let detail = lang.text("overview-ends-detail");
        needs.push(Need::new(lang.text("overview-ends"), detail, "/overview/ends", lang.text("overview-look-through")));
    }
    let reviews = match woad_authorization::review::list(view, &realm.key, &visitor.caller) {
        Ok(reviews) => reviews,
        Err(NoStep::Refused(_)) => Vec::new(),
        Err(NoStep::Abort(abort)) => return Err(abort),
    };
    for review in reviews.iter().filter(|review| review.held != 0) {
        let words = lang.with("reviews-needs-you", "name", review.name.as_str());
        let detail = lang.format("reviews-held-count", &crate::reports::held_counts(review));
        needs.push(Need::new(words, detail, &format!("/reviews?name={}", review.id), lang.text("overview-decide")));
    }
    if outbox::is_mail_stuck(view)? {
        let button = support::asked(&realm.row).map(|href| (href, lang.text("overview-ask")));
        needs.push(Need { words: lang.text("overview-mail"), detail: lang.text("overview-mail-detail"), button });
    }
    for manager in woad_identity_sources::statuses(view, realm, &visitor.caller)? {
        let (href, detail) =
            (identity_managers::href(&manager.id), identity_managers::warnings(lang, &manager).join(" "));
        if !detail.is_empty() {
            let words = lang.with("idm-needs-you", "name", manager.name.as_str());
            needs.push(Need::new(words, detail, &href, lang.text("overview-review")));
        }
    }
    let takes_people = realm.row.settings()?.registration != Admission::Off;
    if takes_people && rules::get(view, &realm.key)?.is_none() {
        let (words, detail) = (lang.text("overview-rules"), lang.text("overview-rules-detail"));
        needs.push(Need::new(words, detail, "/settings/rules", lang.text("overview-write")));
    }
    Ok(needs)
}

/// Builds the task for accounts that expire soon.
pub(super) fn ending(lang: Lang, now: u64, seen: Seen<'_, View<'_>>, lists: &OfRealm) -> Result<Option<Need>, Abort> {
    let found = filter::ending(now).everybody(&lists.users);
    let count = found.len();
    if count == 0 {
        return Ok(None);
    }
    let mut used = 0;
    // With more accounts, the lookup is not worth the time.
    for (id, _) in lists.users.rows(Some(&found)).take(if count > LOOKED_UP { 0 } else { LOOKED_UP }) {
        used += usize::from(seen.last_login(UserId(id))?.is_some_and(|last| last.plus_ms(LATELY_MS).0 > now));
    }
    let detail = if used == 0 { String::new() } else { lang.with("overview-accounts-used", "count", used) };
    let words = lang.with("overview-accounts", "count", count);
    Ok(Some(Need::new(words, detail, "/people?only=ending", lang.text("overview-look-through"))))
}
