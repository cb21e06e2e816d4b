//! Repeats a grant with the answers of the hooks that it has to pass, and records denials by sign-in rules.

use axum::response::Response;
use woad_connectors::hooks::{HookClient, HookRejection};
use woad_http::{ClientCall, Services};
use woad_identity::ClientId;
use woad_identity::authentication::hook::HookQuery;
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::code::RedeemCodeError;
use woad_identity::protocols::oauth::device::PollError;
use woad_identity::protocols::oauth::direct::{CertificateGrantError, PasswordGrantError};
use woad_identity::protocols::oauth::exchange::ExchangeError;
use woad_identity::protocols::oauth::refresh::RefreshGrantError;
use woad_identity::tokens::grant::GrantError;
use woad_identity::tokens::token::IssueTokenError;

use super::dispatch_grant;
use super::error::TokenError;
use crate::client_auth::{ClientOperationError, consume_credentials};

impl TokenError {
    const fn find_issue_error(&self) -> Option<&IssueTokenError> {
        match self {
            Self::Denied(error)
            | Self::Exchange(ExchangeError::Issue(error))
            | Self::Code(RedeemCodeError::Grant(GrantError::Issue(error)))
            | Self::Refresh(RefreshGrantError::Grant(GrantError::Issue(error)))
            | Self::Device(PollError::Grant(GrantError::Issue(error)))
            | Self::Password(PasswordGrantError::Grant(GrantError::Issue(error)))
            | Self::Certificate(CertificateGrantError::Grant(GrantError::Issue(error))) => Some(error),
            _ => None,
        }
    }

    /// Returns the query for the hooks that must answer before the grant is repeated.
    pub(super) fn find_hook_query(&self) -> Option<&HookQuery> {
        if let Some(IssueTokenError::HooksPending(query)) = self.find_issue_error() { Some(query) } else { None }
    }
}

impl ClientOperationError for TokenError {
    fn is_waiting_for_hooks(&self) -> bool {
        self.find_hook_query().is_some()
    }
}

/// Asks the hooks that a failed grant waits for, if any, and repeats it.
pub(super) async fn handle_error(
    services: &Services,
    call: &mut ClientCall,
    mut error: TokenError,
) -> Result<Response, TokenError> {
    let mut hooks = HookClient::new(services, &call.context);
    while let Some(query) = error.find_hook_query() {
        if let Err(rejection) = hooks.ask(query).await {
            if call.credentials.is_single_use() {
                consume_credentials(services, call).await??;
            }
            // A device gives up on any error that RFC 8628 does not define.
            let is_device = call.form.get("grant_type") == Some(GrantType::DeviceCode.name());
            return Err(if is_device && matches!(rejection, HookRejection::Failed) {
                TokenError::PollResultUnknown
            } else {
                rejection.into()
            });
        }
        call.hook_answers = hooks.answers().clone();
        error = match dispatch_grant(services, call).await {
            Err(error) => error,
            response => return response,
        };
    }
    if let Some(decision) = error.find_issue_error().and_then(IssueTokenError::find_rule_decision) {
        let client = ClientId::parse(&call.credentials.client_id).ok();
        services.record_rule_denial(&call.realm.key, decision, client, call.context.client_ip());
    }
    Err(error)
}
