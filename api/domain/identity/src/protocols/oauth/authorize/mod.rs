//! The logic of the authorization endpoint (RFC 6749 §4.1, OpenID Connect Core §3.1.2), without HTTP.
//!
//! [`IncomingRequest::parse`] validates a request as far as is possible without stored state. [`evaluate()`] decides
//! the next step for this client and user. [`approve()`] evaluates the request again in the transaction that issues the
//! code, so that no change since the user saw the consent page goes unnoticed.

mod approve;
mod claims;
mod error;
mod evaluate;
mod incoming;
mod login_requirements;
mod par;
mod parameters;
pub(crate) mod pkce;
mod prompt;
mod redirect;
mod request;
mod response_target;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub use approve::{CodeSeed, ConsentApproval, ConsentSource, approve, deny};
pub use error::{AuthorizeError, AuthorizePageError, AuthorizeRedirectError, AuthorizeRequestError};
pub use evaluate::{
    ApprovedGrant, AuthorizeContext, AuthorizeDecision, ConsentPrompt, LoginPrompt, evaluate, evaluate_error,
    resolve_redirect_uri,
};
pub(crate) use evaluate::{admit_session, check_scopes, is_session_acceptable, needs_second_factor};
pub use incoming::{IncomingRequest, SignedRequest};
pub use login_requirements::LoginRequirements;
pub use par::{PUSHED_REQUEST_LIFETIME_SECONDS, PushedRequest, PushedRequests, RequestUri, open_pushed, push, resume};
pub use prompt::{Prompt, PromptSet};
pub(crate) use redirect::find_registered_uri;
pub use redirect::{FormPostResponse, RedirectUrl};
pub use request::{AuthorizationRequest, MAX_REQUEST_BYTES, ParsedRequest};

/// How long a request waits for its user: long enough to find a password, but too short to be forgotten in a tab.
pub const REQUEST_LIFETIME: Duration = Duration::from_secs(3600);
