//! What opens an account for good needs more than a browser that was left open: its owner has signed in a short time ago.

use raft_store_core::Read as _;
use woad_identity::access;
use woad_ui::visitor::Visitor;

use crate::come_back;
use crate::error::PageError;

/// Whoever signed in longer ago does so again, and comes back. While they fill in the page they get as much time again.
pub(super) async fn or_again(visitor: &Visitor) -> Result<(), PageError> {
    let now = visitor.read(|view| Ok(view.now())).await?;
    if access::can_add_credential(&visitor.session, now, !visitor.form().parameters().is_empty()) {
        return Ok(());
    }
    Err(PageError::instead(come_back::reauthenticate(&visitor.visit).await?))
}
