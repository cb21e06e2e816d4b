//! Identifies a form, so that submitting it twice creates no duplicates.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_identity::{GroupId, InvitationId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

/// The hidden field with the nonce.
pub(crate) const FIELD: &str = "once";

/// Returns the nonce of the submitted form, or else a new one.
pub(crate) fn get_or_generate(request: &AuthenticatedRequest) -> Result<String, PageError> {
    let random: [u8; 16] = request.page.random()?;
    Ok(request.form().get(FIELD).map_or_else(|| BASE64_URL_SAFE_NO_PAD.encode(random), str::to_owned))
}

/// Derives the ID of an invitation or link from the form's nonce, its address or name, and its groups.
pub(super) fn derive_id(
    request: &AuthenticatedRequest,
    subject: &str,
    groups: &[GroupId],
) -> Result<InvitationId, PageError> {
    let mut input = format!("{} {subject} ", get_or_generate(request)?).into_bytes();
    input.extend(groups.iter().flat_map(|group| group.0));
    let mut first = [0; 16];
    first.iter_mut().zip(digest(&SHA256, &input).as_ref()).for_each(|(to, from)| *to = *from);
    Ok(InvitationId::from_random(first))
}
