//! The tabs of the approval pages, each with its number of pending items.

use fluent_bundle::FluentArgs;
use raft_store_core::{Abort, View};
use woad_enrolment::Waiting;
use woad_ui::visitor::Visitor;

/// One of the approval pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    Registrations,
    Groups,
    Invitations,
}

impl Tab {
    const ALL: [(Self, &'static str, &'static str); 3] = [
        (Self::Registrations, "/requests", "requests-registrations"),
        (Self::Groups, "/requests/groups", "requests-groups"),
        (Self::Invitations, "/requests/invitations", "requests-invitations"),
    ];

    const fn waiting(self, of: &Waiting) -> usize {
        match self {
            Self::Registrations => of.registrations,
            Self::Groups => of.group_requests,
            Self::Invitations => of.claims,
        }
    }
}

/// Returns all tabs, for `lists::filter`: the URL, the label, and whether it is the current one.
pub(crate) fn tabs(
    visitor: &Visitor,
    view: &View<'_>,
    here: Option<Tab>,
) -> Result<Vec<(String, String, bool)>, Abort> {
    let (lang, waiting) = (visitor.lang(), Waiting::of(view, &visitor.visit.call.realm, &visitor.caller)?);
    let one = |(tab, href, key): (Tab, &str, &str)| {
        let (name, count) = (lang.text(key), tab.waiting(&waiting));
        let mut args = FluentArgs::new();
        args.set("name", name.as_str());
        args.set("count", lang.number(count));
        let words = if count == 0 { name.clone() } else { lang.format("requests-tab", &args) };
        (href.to_owned(), words, here == Some(tab))
    };
    Ok(Tab::ALL.map(one).into())
}
