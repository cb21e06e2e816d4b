//! Signing people in to applications that speak SAML.
//!
//! Such an application is a [client](crate::client::SamlSettings). Its request [becomes](begin) an authorization request, so that
//! sign-in, second factors, rules of use, consent and scope policies are those of any client. The code does not go to the
//! application but to a page of ours, which [redeems](redeem) it for what the assertion says.

mod attributes;
mod issue;
pub mod logout;
mod provider;
mod request;

pub use issue::redeem;
pub use provider::{keep_key, provider};
pub use request::{Pending, Refused, begin, begin_unasked};
pub use woad_saml::{Fault, IdentityProvider, KeyPairs, Received, Statement, Status};

pub(crate) use provider::SamlKeys;

/// Our metadata. Their address is our entity id.
pub const METADATA_PATH: &str = "/saml/idp/metadata";
/// Where requests to sign somebody in arrive.
pub const SIGN_IN_PATH: &str = "/saml/idp/sso";
/// Where the answer to the authorization request arrives.
pub const ANSWER_PATH: &str = "/saml/idp/answer";
/// Where messages about logout arrive.
pub const LOGOUT_PATH: &str = "/saml/idp/logout";
