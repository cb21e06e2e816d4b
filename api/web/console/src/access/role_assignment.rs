//! The form that assigns an application role to a user or a group.

use raft_store_core::DAY_MS;
use woad_authorization::resolve_holder;
use woad_authorization::role::{self, GrantOutcome};
use woad_identity::access::Permission;
use woad_identity::users::group::MembershipPeriod;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use crate::panel::{self, optional_input, optional_value};
use crate::picker;

pub(super) fn build_holder_inputs(lang: Lang) -> Vec<FormInput> {
    vec![
        optional_input(lang, "user", ["app-roles-user", ""], "").into_picker(PickerKind::User).into_conditional(),
        optional_input(lang, "group", ["app-roles-group", ""], "").into_picker(PickerKind::Group).into_conditional(),
    ]
}

pub(super) fn build_period_inputs(lang: Lang) -> [FormInput; 2] {
    [
        optional_input(lang, "starts", ["app-roles-first-day", ""], "").into_date(),
        optional_input(lang, "ends", ["panel-last-day", ""], "").into_date(),
    ]
}

/// Assigns or proposes the role as the submitted form specifies.
pub(super) async fn grant(
    request: &AuthenticatedRequest,
    name: &str,
) -> Result<Result<FlashMessage, FormErrors>, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let period = match (panel::parse_day_end(request, "starts"), panel::parse_day_end(request, "ends")) {
        (Ok(first), Ok(expires_ms)) => MembershipPeriod { starts_ms: first.saturating_sub(DAY_MS), expires_ms },
        (Err(errors), _) | (_, Err(errors)) => return Ok(Err(errors)),
    };
    let user = optional_value(request, "user");
    let group = optional_value(request, "group");
    if user.is_some() == group.is_some() {
        return Ok(Err(FormErrors::single("user", lang.text("app-roles-subject-hint"))));
    }
    // The picker also accepts an email address.
    let found = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ReadRealm)?;
        user.as_deref().map_or(Ok(None), |text| picker::find_user(reader, text))
    });
    let user = found.await?.map(|found| found.key.1.to_string()).or(user);
    let result = panel::transact(request, |tx| {
        let grantee = resolve_holder(tx, realm, user.as_deref(), group.as_deref(), caller)?;
        role::grant(tx, realm, &role::parse_name(name)?, grantee, period, caller)
    });
    Ok(match result.await? {
        Ok(GrantOutcome::Given) => Ok(FlashMessage::success(lang.text("app-roles-is-given"))),
        Ok(GrantOutcome::Proposed) => Ok(FlashMessage::success(lang.text("app-roles-is-proposed"))),
        Err(error) => {
            Err(FormErrors::single(if group.is_some() { "group" } else { "user" }, panel::error_message(lang, &error)))
        }
    })
}
