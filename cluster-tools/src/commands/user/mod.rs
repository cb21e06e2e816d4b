//! `woadctl user`: creates, updates, suspends and deletes users, and dispatches the other user commands.

mod administrator;
mod certificate_request;
mod conflict;
mod data_export;
mod deletion_request;
mod erasure;
mod factors;
mod field_lists;
mod fields;
mod held_end_times;
mod linked_credentials;
mod list;
mod move_issuer;
mod password_setup;
mod sessions;
mod sign_ins;
mod trusted_devices;
mod view;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Endpoint;
use woad_admin_api::user::{
    Attribute, CLEAR_END_TIME, CREATE, DELETE, GRANT, LINK_ACCOUNT, Label, REMOVE_ATTRIBUTE, REMOVE_LABEL, RESTORE,
    REVOKE, SET_ATTRIBUTE, SET_END_TIME, SET_LABEL, SHOW, SUSPEND, SetEndTimeRequest, SetValueRequest, UNLINK_ACCOUNT,
    UPDATE,
};
use woad_admin_api::user_list::UserAuthority;

use super::idempotency::IdempotencyArgs;
use super::labels::{parse_attribute, parse_label, qualified_name};
use super::{OperatorContext, empty_update_error};
use crate::admin::{ApiCall, format_reference};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::password;
use crate::timestamp::{EndTime, EpochMillis, parse_end, parse_end_or_never};
use conflict::RequestedLogins;

pub(crate) use administrator::{AdminCommand, run_admin};
use erasure::ErasureCommand;
use factors::FactorCommand;
use held_end_times::HeldEndTimeCommand;
use linked_credentials::{CertificateCommand, LinkedAccountCommand, SshKeyCommand};
use password_setup::PasswordLinkCommand;
use sessions::SessionCommand;

#[derive(Subcommand)]
pub(crate) enum UserCommand {
    /// Create a user. The user can sign in once a password is set (user password-link create, user
    /// set-password).
    Create(CreateUserArgs),
    /// List the users of a realm.
    List(list::ListUsersArgs),
    /// Show a user and their groups. The password is never shown.
    Show(UserArgs),
    /// Update the specified fields of a user.
    Update(UpdateUserArgs),
    /// Delete a user. The user name is released and all tokens are revoked immediately; related data is removed in the
    /// background.
    Delete(DeleteUserArgs),
    /// Decide users' requests to link a certificate.
    #[command(subcommand)]
    CertificateRequest(certificate_request::CertificateRequestCommand),
    /// Decide users' requests to delete their own account.
    #[command(subcommand)]
    DeletionRequest(deletion_request::DeletionRequestCommand),
    /// Erase a user. All data about the user is removed, including from the audit log, and the user name cannot be
    /// reused.
    Erase(erasure::EraseUserArgs),
    /// Inspect past erasures.
    #[command(subcommand)]
    Erasure(ErasureCommand),
    /// Superseded by `user erasure list`.
    #[command(hide = true)]
    Erased(erasure::ListErasuresArgs),
    /// Allow the user name of an erased user to be used again.
    Readmit(erasure::ReadmitUserArgs),
    /// Export all data held about a user as JSON, to be given to that user.
    #[command(alias = "data")]
    Export(UserArgs),
    /// Suspend a user. This blocks sign-in and revokes the user's sessions and tokens on every node.
    #[command(alias = "disable")]
    Suspend(UserArgs),
    /// Resume a suspended user. Earlier sessions and tokens stay revoked.
    #[command(aliases = ["restore", "enable"])]
    Resume(UserArgs),
    /// Set the end time of an account; `never` clears it.
    SetEndTime(SetEndTimeArgs),
    /// Manage the end times that have been on hold since the cluster was restored.
    #[command(subcommand)]
    HeldEndTime(HeldEndTimeCommand),
    /// Superseded by `user held-end-time list`, `apply` and `drop`.
    #[command(hide = true, alias = "held-end-dates")]
    HeldEndTimes(held_end_times::HeldEndTimesArgs),
    /// Grant a user the administrator or reader role of the realm.
    Grant(UserAuthorityArgs),
    /// Revoke a user's administrator or reader role.
    #[command(alias = "withdraw")]
    Revoke(UserAuthorityArgs),
    /// Manage a user's attributes.
    #[command(subcommand)]
    Attribute(AttributeCommand),
    /// Manage a user's labels.
    #[command(subcommand)]
    Label(LabelCommand),
    /// Manage the certificates that identify a user.
    #[command(subcommand)]
    Certificate(CertificateCommand),
    /// Manage a user's public SSH keys.
    #[command(subcommand)]
    SshKey(SshKeyCommand),
    /// Manage a user's linked accounts at other identity providers.
    #[command(subcommand, alias = "link-identity")]
    LinkedAccount(LinkedAccountCommand),
    /// Set a user's password from a file or a prompt. This revokes the user's sessions and tokens.
    SetPassword(password_setup::SetPasswordArgs),
    /// Create links at which users set their passwords.
    #[command(subcommand)]
    PasswordLink(PasswordLinkCommand),
    /// Superseded by `user password-link create`.
    #[command(hide = true)]
    Link(password_setup::CreateLinkArgs),
    /// Manage a user's second factors.
    #[command(subcommand)]
    Factor(FactorCommand),
    /// Superseded by `user factor list` and `factor reset`.
    #[command(hide = true)]
    Factors(factors::UserFactorsArgs),
    /// Manage a user's trusted devices.
    #[command(subcommand)]
    Device(trusted_devices::DeviceCommand),
    /// Show a user's recent sign-ins, and why they failed.
    #[command(subcommand)]
    SignIn(sign_ins::SignInCommand),
    /// Manage a user's sessions.
    #[command(subcommand)]
    Session(SessionCommand),
    /// Superseded by `user session list` and `session terminate`.
    #[command(hide = true)]
    Sessions(sessions::UserSessionsArgs),
}

#[derive(Subcommand)]
pub(crate) enum AttributeCommand {
    /// Set one attribute and keep the others.
    Set(SetAttributeArgs),
    /// List a user's attributes.
    List(UserArgs),
    /// Remove one attribute.
    Remove(RemoveAttributeArgs),
}

#[derive(Subcommand)]
pub(crate) enum LabelCommand {
    /// Set one label and keep the others.
    Set(UserLabelArgs),
    /// List a user's labels.
    List(UserArgs),
    /// Remove one label, regardless of its value.
    Remove(UserLabelArgs),
}

#[derive(Args)]
pub(crate) struct UserArgs {
    /// Realm ID.
    pub(crate) realm: String,
    /// User ID or user name.
    pub(crate) user: String,
}

impl UserArgs {
    /// Builds a request about this user. `segments` fills in the path parameters that follow the user.
    fn request<B>(&self, endpoint: &Endpoint<B>, segments: &[&str]) -> ApiCall {
        ApiCall::new(endpoint, &[&[&*self.realm, &format_reference(&self.user)], segments].concat())
    }

    /// Builds a request about this user, with a body.
    fn request_with_body<B: serde::Serialize>(&self, endpoint: &Endpoint<B>, segments: &[&str], body: &B) -> ApiCall {
        ApiCall::with_body(endpoint, &[&[&*self.realm, &format_reference(&self.user)], segments].concat(), body)
    }
}

#[derive(Args)]
pub(crate) struct CreateUserArgs {
    /// Realm ID.
    realm: String,
    /// User name.
    name: String,
    /// User ID, a UUID. Default: generated.
    #[arg(long, value_name = "UUID")]
    id: Option<String>,
    #[command(flatten)]
    fields: fields::UserFieldArgs,
    /// Create the user as suspended.
    #[arg(long)]
    suspended: bool,
    /// End time of the account. A date without a time means the end of that day.
    #[arg(long, alias = "end-time", value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
    /// File with the password on its first line; - for standard input.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateUserArgs {
    #[command(flatten)]
    user: UserArgs,
    /// New user name.
    #[arg(long, value_name = "NAME")]
    user_name: Option<String>,
    #[command(flatten)]
    fields: fields::UserFieldArgs,
}

#[derive(Args)]
pub(crate) struct DeleteUserArgs {
    #[command(flatten)]
    user: UserArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct SetEndTimeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// End time: a date such as 2027-01-31 (the end of that day), "2027-01-31 12:00", or `never`. The user's sessions
    /// and tokens are invalid from then on.
    #[arg(value_name = "TIME", value_parser = parse_end_or_never)]
    end: EndTime,
}

#[derive(Args)]
pub(crate) struct UserAuthorityArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The role to grant or revoke.
    #[arg(value_enum)]
    authority: UserAuthority,
}

#[derive(Args)]
pub(crate) struct SetAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The attribute to set.
    #[arg(value_name = "NAME=VALUE", value_parser = parse_attribute)]
    attribute: Attribute,
}

#[derive(Args)]
pub(crate) struct RemoveAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Attribute name.
    name: String,
}

#[derive(Args)]
pub(crate) struct UserLabelArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The label to set or remove.
    #[arg(value_name = "[PREFIX/]NAME[=VALUE]", value_parser = parse_label)]
    label: Label,
}

pub(crate) async fn run(operator: &OperatorContext, command: UserCommand) -> Result<(), CliError> {
    let call = match command {
        UserCommand::Create(args) => return create(operator, args).await,
        UserCommand::List(args) => return list::run(operator, &args).await,
        UserCommand::Update(args) => return update(operator, &args).await,
        UserCommand::Delete(args) => return delete(operator, &args).await,
        UserCommand::CertificateRequest(command) => return certificate_request::run(operator, command).await,
        UserCommand::DeletionRequest(command) => return deletion_request::run(operator, command).await,
        UserCommand::Erase(args) => return erasure::erase(operator, &args).await,
        UserCommand::Erasure(ErasureCommand::List(args)) | UserCommand::Erased(args) => {
            return erasure::list(operator, &args).await;
        }
        UserCommand::Readmit(args) => return erasure::readmit(operator, &args).await,
        UserCommand::Export(user) => return data_export::run(operator, &user).await,
        UserCommand::SetPassword(args) => return password_setup::set_password(operator, &args).await,
        UserCommand::PasswordLink(PasswordLinkCommand::Create(args)) | UserCommand::Link(args) => {
            return password_setup::create_link(operator, &args).await;
        }
        UserCommand::HeldEndTime(command) => return held_end_times::run(operator, command).await,
        UserCommand::HeldEndTimes(args) => return held_end_times::run(operator, args.into_command()).await,
        UserCommand::Factor(command) => return factors::run(operator, command).await,
        UserCommand::Factors(args) => return factors::run(operator, args.into_command()).await,
        UserCommand::Device(command) => return trusted_devices::run(operator, command).await,
        UserCommand::SignIn(command) => return sign_ins::run(operator, command).await,
        UserCommand::Session(command) => return sessions::run(operator, command).await,
        UserCommand::Sessions(args) => return sessions::run(operator, args.into_command()).await,
        UserCommand::Attribute(AttributeCommand::List(user)) => {
            return field_lists::list(operator, &user, &field_lists::ATTRIBUTES).await;
        }
        UserCommand::Label(LabelCommand::List(user)) => {
            return field_lists::list(operator, &user, &field_lists::LABELS).await;
        }
        UserCommand::Certificate(CertificateCommand::List(user)) => {
            return field_lists::list(operator, &user, &field_lists::CERTIFICATES).await;
        }
        UserCommand::SshKey(SshKeyCommand::List(user)) => {
            return field_lists::list(operator, &user, &field_lists::SSH_KEYS).await;
        }
        UserCommand::LinkedAccount(LinkedAccountCommand::List(user)) => {
            return field_lists::list(operator, &user, &field_lists::LINKED_ACCOUNTS).await;
        }
        UserCommand::Show(user) => user.request(&SHOW, &[]),
        UserCommand::Suspend(user) => user.request(&SUSPEND, &[]),
        UserCommand::Resume(user) => user.request(&RESTORE, &[]),
        UserCommand::SetEndTime(SetEndTimeArgs { user, end: EndTime::At(EpochMillis(end_time_ms)) }) => {
            user.request_with_body(&SET_END_TIME, &[], &SetEndTimeRequest { end_time_ms })
        }
        UserCommand::SetEndTime(args) => args.user.request(&CLEAR_END_TIME, &[]),
        UserCommand::Grant(args) => args.user.request(&GRANT, &[&args.authority.name()]),
        UserCommand::Revoke(args) => args.user.request(&REVOKE, &[&args.authority.name()]),
        UserCommand::Attribute(AttributeCommand::Set(SetAttributeArgs { user, attribute })) => {
            user.request_with_body(&SET_ATTRIBUTE, &[&attribute.name], &SetValueRequest { value: attribute.value })
        }
        UserCommand::Attribute(AttributeCommand::Remove(args)) => args.user.request(&REMOVE_ATTRIBUTE, &[&args.name]),
        UserCommand::Label(LabelCommand::Set(UserLabelArgs { user, label })) => {
            user.request_with_body(&SET_LABEL, &[&qualified_name(&label)], &SetValueRequest { value: label.value })
        }
        UserCommand::Label(LabelCommand::Remove(args)) => {
            args.user.request(&REMOVE_LABEL, &[&qualified_name(&args.label)])
        }
        UserCommand::Certificate(CertificateCommand::MoveIssuer(args)) => {
            return move_issuer::run(operator, args).await;
        }
        UserCommand::Certificate(CertificateCommand::Add(certificate)) => certificate.into_request()?,
        UserCommand::Certificate(CertificateCommand::Remove(certificate)) => certificate.into_remove_request()?,
        UserCommand::SshKey(SshKeyCommand::Add(key)) => key.into_request()?,
        UserCommand::SshKey(SshKeyCommand::Remove(key)) => key.into_request(),
        UserCommand::LinkedAccount(LinkedAccountCommand::Add(account)) => account.into_request(&LINK_ACCOUNT),
        UserCommand::LinkedAccount(LinkedAccountCommand::Remove(account)) => account.into_request(&UNLINK_ACCOUNT),
    };
    operator.call_and_show(call, view::render_user).await
}

async fn create(operator: &OperatorContext, args: CreateUserArgs) -> Result<(), CliError> {
    let mut fields = args.fields.read()?;
    let mut set_field = |name: &str, value: Value| drop(fields.insert(name.to_owned(), value));
    set_field("user_name", args.name.into());
    if let Some(id) = args.id {
        set_field("id", id.into());
    }
    if args.suspended {
        set_field("active", false.into());
    }
    if let Some(EpochMillis(millis)) = args.ends {
        set_field("end_time_ms", millis.into());
    }
    if let Some(path) = &args.password_file {
        set_field("password", password::from_file(path)?.as_str().into());
    }
    let names = RequestedLogins::from_fields(&fields);
    let call = ApiCall::with_fields(&CREATE, &[&args.realm], fields).with_idempotency_key(args.idempotency.key());
    match operator.call_and_show(call, view::render_user).await {
        Err(failure) => {
            Err(names.explain_conflict(operator, &args.realm, args.idempotency.add_retry_hint(failure)).await)
        }
        result => result,
    }
}

async fn update(operator: &OperatorContext, args: &UpdateUserArgs) -> Result<(), CliError> {
    let mut fields = args.fields.read()?;
    if let Some(name) = &args.user_name {
        fields.insert("user_name".to_owned(), name.as_str().into());
    }
    if fields.is_empty() {
        return Err(empty_update_error("user update"));
    }
    let UserArgs { realm, user } = &args.user;
    let names = RequestedLogins::from_fields(&fields);
    match operator
        .call_and_show(ApiCall::with_fields(&UPDATE, &[realm, &format_reference(user)], fields), view::render_user)
        .await
    {
        Err(failure) => Err(names.explain_conflict(operator, realm, failure).await),
        result => result,
    }
}

async fn delete(operator: &OperatorContext, args: &DeleteUserArgs) -> Result<(), CliError> {
    let UserArgs { realm, user } = &args.user;
    let prompt = format!("Delete {user} of realm {realm}, and everything that belongs to this user?");
    operator.confirm(&args.confirmation, args.user.request(&SHOW, &[]), &prompt).await?;
    operator.delete(args.user.request(&DELETE, &[]), "user", user.as_str()).await
}
