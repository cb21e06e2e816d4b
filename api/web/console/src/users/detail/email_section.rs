//! The section of a user's page with the delivery of their recent emails.

use raft_store_core::{AbortError, View};
use woad_identity::UserId;
use woad_identity::events::outbox;
use woad_ui::authenticated_request::AuthenticatedRequest;

use super::section::{SectionRow, UserSection};
use crate::settings::sent_emails::SentEmailRow;
use crate::users::status::StatusBadge;

const MAX_EMAILS: usize = 5;

/// Builds the section. Returns `None` until an upgrade is finalised.
pub(super) fn build(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: UserId,
) -> Result<Option<UserSection>, AbortError> {
    let lang = request.lang();
    let to_row = |email| {
        let email = SentEmailRow::new(lang, email);
        SectionRow {
            label: email.kind,
            details: [email.time.text].into_iter().chain(email.reply).collect(),
            badge: Some(StatusBadge { tone: email.tone, text: email.status }),
            ..SectionRow::default()
        }
    };
    let emails = outbox::list_recent_emails(view, request.realm(), Some(id), None, MAX_EMAILS, &request.caller)?;
    Ok(emails.map(|emails| UserSection {
        empty_message: lang.text("user-emails-none"),
        more_url: (!emails.is_empty()).then(|| format!("/settings/sent-emails?user={id}")),
        ..UserSection::new(lang, "emails", "user-emails", emails.into_iter().map(to_row).collect())
    }))
}
