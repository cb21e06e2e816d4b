//! The logic of the authorization endpoint (RFC 6749 §4.1, OpenID Connect Core §3.1.2), without HTTP.
//!
//! [`Sent::parse`] validates a request as far as is possible without stored state. [`evaluate`] decides the next step
//! for this client and user. [`approve`] evaluates the request again in the transaction that issues the code, so that
//! no change since the user saw the consent page goes unnoticed.

mod approve;
mod claims;
mod error;
mod evaluate;
mod parameters;
pub(crate) mod pkce;
mod prompt;
mod pushed;
mod redirect;
mod request;
mod sent;
mod target;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub use approve::{Approval, CodeSeed, Consented, approve, deny};
pub use error::{AuthorizeError, PageFault, RedirectFault, RequestFault};
pub use evaluate::{Arrival, ConsentAsk, Evaluation, Granted, LoginAsk, destination, evaluate, refused};
pub(crate) use evaluate::{check_level, check_scopes, counts, grantable};
pub use prompt::{Prompt, Prompts};
pub use pushed::{PUSHED_SECONDS, PushedRequest, PushedRequests, RequestUri, open_pushed, push, resume};
pub(crate) use redirect::registered;
pub use redirect::{PostedAnswer, RedirectUrl};
pub use request::{AuthorizationRequest, MAX_REQUEST, ParsedRequest};
pub use sent::{Sent, SignedRequest};

/// How long a request waits for its user: long enough to find a password, but too short to be forgotten in a tab.
pub const MAX_WAIT: Duration = Duration::from_secs(3600);
