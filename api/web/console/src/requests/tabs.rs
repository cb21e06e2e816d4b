//! The tabs of the approval pages, each with its number of pending items.

use raft_store_core::{AbortError, View};
use woad_enrolment::PendingCounts;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;

/// One of the approval pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestsTab {
    Registrations,
    Groups,
    Invitations,
    InvitationLinks,
    Deletions,
    Certificates,
}

impl RequestsTab {
    const ALL: [(Self, &'static str, &'static str); 6] = [
        (Self::Registrations, "/requests", "requests-registrations"),
        (Self::Groups, "/requests/groups", "requests-groups"),
        (Self::Invitations, "/requests/invitations", "requests-invitations"),
        (Self::InvitationLinks, "/requests/invitation-links", "invite-links"),
        (Self::Deletions, "/requests/deletions", "deletions-tab"),
        (Self::Certificates, "/requests/certificates", "account-certificates"),
    ];

    const fn pending_count(self, counts: &PendingCounts) -> usize {
        match self {
            Self::Registrations => counts.registrations,
            Self::Groups => counts.group_requests,
            Self::Invitations => counts.claims,
            Self::InvitationLinks => 0,
            Self::Deletions => counts.deletions,
            Self::Certificates => counts.certificates,
        }
    }
}

/// A tab, as `requests_header.html` shows it.
pub(crate) struct TabLink {
    pub(crate) href: &'static str,
    pub(crate) label: String,
    /// The number of pending items, if there are any.
    pub(crate) count: Option<String>,
    pub(crate) is_current: bool,
}

/// Returns the tabs that the signed-in user may open.
pub(crate) fn build_tabs(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    current: Option<RequestsTab>,
) -> Result<Vec<TabLink>, AbortError> {
    let lang = request.lang();
    let counts = PendingCounts::count(view, &request.page.call.realm, &request.caller)?;
    let to_tab = |(tab, href, key): (RequestsTab, &'static str, &str)| {
        let pending = tab.pending_count(&counts);
        let count = (pending > 0).then(|| lang.format_number(pending));
        TabLink { href, label: lang.text(key), count, is_current: current == Some(tab) }
    };
    let can_read_users = request.has_permission(view, Permission::ReadUsers)?;
    Ok(RequestsTab::ALL
        .into_iter()
        .filter(|(tab, ..)| can_read_users || !matches!(tab, RequestsTab::Deletions | RequestsTab::Certificates))
        .map(to_tab)
        .collect())
}
