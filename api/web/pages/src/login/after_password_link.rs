//! Signs a user in with the password that they have just chosen through a link.

use axum::response::Response;
use woad_identity::authentication::signin::SignInProgress;
use zeroize::Zeroizing;

use super::attempt::{record_progress, sign_in};
use super::redirect::redirect_after_login;
use super::show::redirect_after_password_change;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

/// Runs an ordinary password sign-in, so that the link gives nothing that the password does not. If that fails or
/// needs another step, the next page tells the user that their password is set.
pub(crate) async fn sign_in_with_new_password(
    page_request: &PageRequest,
    user_name: &str,
    password: Zeroizing<String>,
    target: Option<&ReturnTarget>,
) -> Response {
    let result = sign_in(page_request, user_name, password, target).await;
    let Ok(Ok((token, progress))) = result else { return redirect_after_password_change(user_name, target) };
    record_progress(page_request, &progress);
    let query = if matches!(progress, SignInProgress::ActionRequired(_)) { "?done=password" } else { "" };
    redirect_after_login(page_request, &token, &progress, target, |path| format!("{path}{query}")).await
}
