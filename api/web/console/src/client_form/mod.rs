//! The client form, shared by client administrators and by users who register their own client.
//!
//! The client's kind determines the other settings. The defaults are those of `woadctl client create --template`.

mod credentials;
mod errors;
mod inputs;
mod urls;

pub(crate) use credentials::ClientCredentialsPage;
pub(crate) use errors::{FORM, to_form_errors};
pub(crate) use inputs::{
    CONTACTS, ClientFormInputs, HOME_PAGE, NAME, PKCE, PKCE_CHOICES, REDIRECT_URIS, SCOPE, non_empty_lines,
    parse_client_fields, pkce_value,
};
pub(crate) use urls::parse_urls;
