//! Checks that the client may use the grant type, and that neither it nor the user is blocked from getting a token.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::issuance_error::IssueTokenError;
use super::scope_evaluation::EvaluationInput;
use super::user_claims::TokenUser;
use crate::clients::client::{AuthMethod, GrantType};
use crate::realms::realm::Realms;
use crate::users::access_blocker::{self, AccessMethod, UserBlockedError};
use crate::users::user;

/// Returns the reason the client may not get a token with this grant type, if there is one.
pub(super) fn check_client(input: &EvaluationInput<'_>) -> Option<IssueTokenError> {
    let client = &input.client.row;
    if !client.active {
        return Some(IssueTokenError::ClientSuspended);
    }
    let is_allowed = match input.grant_type {
        GrantType::ClientCredentials => input.user.is_none() && !input.exchanged,
        GrantType::AuthorizationCode | GrantType::DeviceCode | GrantType::Password => {
            input.user.is_some() && !input.exchanged
        }
        GrantType::RefreshToken => input.user.is_some() || input.exchanged,
        // The exchange of a token, or of a user's certificate.
        GrantType::TokenExchange => input.exchanged || input.user.is_some(),
        _ => false,
    };
    if !is_allowed || !client.allows_grant(input.grant_type) {
        return Some(IssueTokenError::GrantTypeNotAllowed(input.grant_type));
    }
    (input.user.is_none() && input.auth_method == AuthMethod::None).then_some(IssueTokenError::PublicClient)
}

/// Loads the token's user, with the reason they may not get a token, if there is one.
pub(super) fn load_user(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    input: &EvaluationInput<'_>,
) -> Result<(Option<TokenUser>, Option<IssueTokenError>), AbortError> {
    let Some(id) = input.user else { return Ok((None, None)) };
    let Some(user) = user::get(read, &realm.key, id)? else { return Ok((None, Some(IssueTokenError::UserNotFound))) };
    let method = if input.exchanged {
        AccessMethod::from_grant_with_subject_token(input.grant_type)
    } else {
        AccessMethod::from_grant(input.grant_type)
    };
    let blocker = access_blocker::find_in_realm(read, &realm.row, &user, method)?;
    let error = blocker.map(|blocker| UserBlockedError::new(&user, blocker).into());
    Ok((Some(TokenUser::load(read, realm, user)?.limit_groups(input.group_limit)), error))
}
