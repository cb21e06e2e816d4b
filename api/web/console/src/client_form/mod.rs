//! The client form, shared by client administrators and by users who register their own client.
//!
//! The client's kind determines the other settings. The defaults are those of `woadctl client create --template`.

mod urls;
mod credentials;
mod errors;
mod inputs;

pub(crate) use urls::parse_urls;
pub(crate) use credentials::ClientCredentialsPage;
pub(crate) use errors::{FORM, to_form_errors};
pub(crate) use inputs::{REDIRECT_URIS, CONTACTS, HOME_PAGE, NAME, ClientFormInputs, SCOPE, parse_client_fields, non_empty_lines};
