//! Sets and removes a user's attributes and labels.

use raft_store_core::StoredRecord;
use woad_identity::RecordKey as _;
use woad_identity::text::trim;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::{self, Attribute, Label, Provenance, Users};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};

use super::action::UserAction;
use super::confirm::{self, NAME, VALUE};
use super::outcome::UserActionOutcome;
use super::{href, run_in_transaction};

/// Splits a label into its prefix, which may be empty, and its name.
fn split_label(text: &str) -> (&str, &str) {
    text.rsplit_once('/').unwrap_or(("", text))
}

/// Sets or removes an attribute or a label. The outcome's undo button restores the previous value.
pub(super) async fn set_or_remove(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let form = request.form();
    let id = user.id();
    let caller = &request.caller;
    let field_value = |field| trim(form.get(field).unwrap_or_default()).to_owned();
    let name = field_value(NAME);
    let value = field_value(VALUE);
    let (prefix, leaf) = split_label(&name);
    let result = run_in_transaction(request, |tx, realm| {
        match action {
            UserAction::SetAttribute => {
                let attribute = Attribute { name: name.clone(), value: value.clone(), ..Attribute::default() };
                user::set_attribute(tx, realm, id, &attribute, Provenance::Administrator, caller).into_result()?;
            }
            UserAction::RemoveAttribute => drop(user::remove_attribute(tx, realm, id, &name, caller).into_result()?),
            UserAction::SetLabel => {
                let label = Label { prefix: prefix.to_owned(), name: leaf.to_owned(), value: value.clone() };
                user::set_label(tx, realm, id, &label, caller).into_result()?;
            }
            _ => drop(user::remove_label(tx, realm, id, prefix, leaf, caller).into_result()?),
        }
        Ok(())
    });
    if let Err(error) = result.await? {
        return Ok(UserActionOutcome::from_result(lang, Some(NAME), "user-done-note", Err(error)));
    }
    let row = &user.row;
    let (set, remove, before) = match action {
        UserAction::SetAttribute | UserAction::RemoveAttribute => {
            let before = row.attributes.iter().find(|stored| stored.name == name).map(|stored| &stored.value);
            (UserAction::SetAttribute, UserAction::RemoveAttribute, before)
        }
        _ => {
            let before = row
                .labels
                .iter()
                .find(|stored| stored.prefix == prefix && stored.name == leaf)
                .map(|stored| &stored.value);
            (UserAction::SetLabel, UserAction::RemoveLabel, before)
        }
    };
    let (undo_action, value) = before.map_or((remove, ""), |value| (set, value.as_str()));
    let confirmation = confirm::confirmation_token(undo_action, &[]);
    let fields = [
        (ACTION_FIELD, undo_action.name()),
        (NAME, name.as_str()),
        (VALUE, value),
        (CONFIRMATION_FIELD, confirmation.as_str()),
    ];
    Ok(UserActionOutcome::Message(FlashMessage::success(lang.text("user-done-note")).with_undo(href(id), &fields)))
}
