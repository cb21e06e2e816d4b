//! A user's pending tasks: signing the AUP, deciding on requests, or asking for an extension.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read as _, View};
use woad_enrolment::Waiting;
use woad_enrolment::ending_membership::NOTICE;
use woad_identity::access::{Right, Seen};
use woad_identity::rules;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{moment, support};

/// A pending task, with a link to complete it.
pub(super) struct Need {
    pub(super) title: String,
    pub(super) words: String,
    /// The URL and label of the link that completes the task.
    pub(super) onwards: Option<(String, String)>,
}

impl Need {
    fn new(title: String, words: String, (href, button): (&str, String)) -> Self {
        Self { title, words, onwards: Some((href.to_owned(), button)) }
    }
}

/// Formats the last day before the expiry `ends_ms`.
fn last_day(lang: Lang, ends_ms: u64) -> String {
    moment::day(lang, ends_ms.saturating_sub(1)).words
}

/// Lists the caller's pending tasks, most urgent first.
pub(super) fn of(visitor: &Visitor, view: &View<'_>) -> Result<Vec<Need>, Abort> {
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let seen = visitor.see(view, Right::ActFor(visitor.id()))?;
    let person = &visitor.session.user().row;
    let soon = view.now().plus_ms(u64::try_from(NOTICE.as_millis()).unwrap_or(u64::MAX)).0;
    let mut all = Vec::new();
    let terms = rules::get(view, &realm.key)?.map(|rules| rules.terms);
    let unsigned = terms.is_some_and(|terms| rules::signed_ms(person).is_none_or(|at| !terms.is_for_them(at)));
    if let Some(stop) = terms.and_then(|terms| terms.stop_ms(person)).filter(|stop| unsigned || *stop <= soon) {
        let words = if stop <= view.now().0 {
            lang.text("home-rules-now")
        } else {
            lang.with("home-rules-words", "day", last_day(lang, stop))
        };
        all.push(Need::new(lang.text("home-rules"), words, ("/rules", lang.text("home-rules-go"))));
    }
    if person.end_time_ms != 0 && person.end_time_ms <= soon {
        let ask = support::asked(&realm.row).map(|href| (href, lang.text("home-end-go")));
        let title = lang.with("home-end", "day", last_day(lang, person.end_time_ms));
        all.push(Need { title, words: lang.text("home-end-words"), onwards: ask });
    }
    all.extend(membership(visitor, seen, soon)?);
    let Waiting { registrations, group_requests, claims, .. } = Waiting::of(view, realm, &visitor.caller)?;
    for (count, key, words, href, button) in [
        (registrations, "home-registrations", "home-registrations-words", "/requests", "home-registrations-go"),
        (group_requests, "home-requests", "home-requests-words", "/requests/groups", "home-requests-go"),
        (claims, "home-invitations", "home-invitations-words", "/requests/invitations", "home-invitations-go"),
    ] {
        if count > 0 {
            all.push(Need::new(lang.with(key, "count", count), lang.text(words), (href, lang.text(button))));
        }
    }
    Ok(all)
}

/// Builds one task for all memberships that expire soon. A membership that expires together with its parent group's is
/// not listed.
fn membership(visitor: &Visitor, seen: Seen<'_, View<'_>>, soon: u64) -> Result<Option<Need>, Abort> {
    let lang = visitor.lang();
    let all = seen.memberships_of(visitor.id())?;
    let ending: BTreeMap<_, _> = all
        .iter()
        .map(|member| (member.key.2, member.row.ends_ms))
        .filter(|(_, ends)| *ends != 0 && *ends <= soon)
        .collect();
    let mut named = Vec::new();
    for (group, ends) in &ending {
        let parent = seen.group(*group)?.and_then(|group| group.row.parent());
        if parent.and_then(|parent| ending.get(&parent)) != Some(ends) {
            named.push((*ends, seen.full_name(*group)?.unwrap_or_default()));
        }
    }
    named.sort();
    let Some((first, group)) = named.first() else { return Ok(None) };
    let day = last_day(lang, *first);
    let (title, words) = if named.len() == 1 {
        (lang.with("home-membership", "group", group.as_str()), lang.with("home-membership-words", "day", day))
    } else {
        (lang.with("home-memberships", "count", named.len()), lang.with("home-memberships-words", "day", day))
    };
    Ok(Some(Need::new(title, words, ("/account/groups", lang.text("home-membership-go")))))
}
