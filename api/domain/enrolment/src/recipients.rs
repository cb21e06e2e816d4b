//! Determines the recipients of emails to approvers.

use raft_store_core::StoredRecord;
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::Users;

use crate::email::EmailRecipient;

/// Returns the recipients for these approvers. If all of them are administrators and the realm has a shared mailbox for
/// requests, the email goes there instead.
#[must_use]
pub fn approver_recipients(realm: &StoredRecord<Realms>, approvers: &[StoredRecord<Users>]) -> Vec<EmailRecipient> {
    let shared_mailbox = &realm.row.requests_mail;
    if !shared_mailbox.is_empty() && approvers.iter().all(|user| user.row.administrator) {
        return vec![EmailRecipient { email: shared_mailbox.clone(), ..EmailRecipient::default() }];
    }
    approvers.iter().filter_map(|user| EmailRecipient::from_user(&user.row)).collect()
}
