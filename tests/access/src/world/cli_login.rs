//! `woadctl login`, and the admin API that its token opens.

use woad_identity::{Caller, access};

use super::observe::REALM_PERMISSIONS;
use super::{Secret, Stage, World};
use crate::model::PERMISSIONS;
use crate::outcome::StepResult;

/// The public client of `woadctl login`. Generated steps do not change it.
pub(crate) const CLI_CLIENT: &str = "woadctl";

impl World {
    /// Runs the device flow in a session, and returns the access token.
    pub(crate) fn obtain_cli_token(&mut self, session: &Secret) -> StepResult<Secret> {
        let code = self.approve_device(session, CLI_CLIENT)?;
        self.redeem_device_code(&code)
    }

    /// Presents an access token at the admin API, and records the permissions that it has there.
    pub(crate) fn enter_admin_api(&mut self, token: &Secret) -> StepResult<Caller> {
        let caller = self.resolve_caller(token)?.at_admin_api();
        let verdicts = self.query(|view, realm| {
            access::authorize_cli_login(view, &realm.key, &caller)?;
            access::check_permissions(view, &realm.key, &caller, &REALM_PERMISSIONS)
        })?;
        let held = PERMISSIONS.iter().zip(verdicts).filter(|(_, is_held)| *is_held);
        self.journal.admit(Stage::AdminApi(held.map(|((name, _), _)| *name).collect()), token);
        Ok(caller)
    }
}
