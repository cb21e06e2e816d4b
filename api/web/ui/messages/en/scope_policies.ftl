# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-pages = Policies
policy-tab-rules = Scope policies
policy-tab-scopes = Scopes
policy-tab-exchange = Token exchange
policy-tab-explain = Check access
policy-intro = A user gets a scope only if a policy permits it. Policies for a user override those for groups, which override those for all users. At the same level, deny wins.
policy-add = Add a policy
policy-count =
    { $count ->
        [0] No matching policies
        [one] 1 policy
       *[other] { $number } policies
    }
policy-search = User, group or scope
policy-none = There is no policy yet, so applications learn only who a user is.
policy-file = access-rules

# Scope policy summaries. $what is a list of scopes.
policy-all-may = Everybody may use { $what }.
policy-all-may-any = Everybody may use every scope.
policy-all-not = Nobody may use { $what }.
policy-all-not-any = Nobody may use any scope.
policy-group-may = Members of { $name } may use { $what }.
policy-group-may-any = Members of { $name } may use every scope.
policy-group-not = Members of { $name } may not use { $what }.
policy-group-not-any = Members of { $name } may not use any scope.
policy-user-may = { $name } may use { $what }.
policy-user-may-any = { $name } may use every scope.
policy-user-not = { $name } may not use { $what }.
policy-user-not-any = { $name } may not use any scope.
policy-gone-group = a deleted group
policy-or = { $items } or { $last }
policy-below = { $scope } below { $path }
policy-any-path = { $scope } with any path
policy-like = scopes that match { $pattern }
policy-more-scopes = { $number } more

# The scope policy detail page and form.
policy-changed-on = Changed on { $day }
policy-new-title = New scope policy
policy-rule = Effect
policy-rule-permit = Permit
policy-rule-deny = Deny
policy-rule-deny-hint = Overrides a permit at the same level.
policy-for = Applies to
policy-for-all-users = All users
policy-for-group = Members of a group
policy-for-user = One user
policy-scopes = Scopes
policy-scopes-hint = One per line, such as storage.read:/data. Leave empty for all scopes.
policy-ambiguous-scopes = A comma or semicolon follows a path, and could be part of it. Put each scope on its own line. A path that contains one can only be added through the API.
policy-matching = Matching
policy-matching-equal = Exactly as written
policy-matching-path = With everything below
policy-matching-path-hint = storage.read:/data also covers /data/raw.
policy-matching-pattern = As patterns
policy-matching-pattern-hint = Regular expressions that match the whole scope.
policy-note = Note
policy-note-hint = Tells other administrators why this policy exists.
policy-save = Save the policy
policy-delete = Delete the policy
policy-no-group = There is no such group.
policy-no-user = There is no such user.
policy-no-application = Choose an application from the matches for “{ $text }”, or enter its client ID.
policy-no-subject = Choose the group or the user.
policy-both = This does not match your choice under “Applies to”. Remove it, or change that choice.
policy-choose = Please choose one.
policy-bad-scope = “{ $scope }” is not a valid scope.
policy-bad-path = “{ $scope }” needs a path, as in storage.read:/data.
policy-bad-pattern = “{ $scope }” is not a valid regular expression, or is too complex.
policy-scopes-needed = Enter at least one scope, or select “Exactly as written” to cover all scopes.
policy-too-many-scopes = This policy has too many scopes. Split it into several policies.
policy-bad-note = The note is too long or contains invisible characters.
policy-same = An equivalent policy already exists.
policy-too-many = The limit of policies or regular expressions has been reached. Delete a policy first.
policy-clash = Another administrator has changed this policy. It now says: “{ $rule }” Save again to replace it.
policy-done = Now in effect: { $rule }
policy-done-deleted = Deleted: { $rule }
policy-gone = It has already been deleted.

# Confirmation before a scope policy is deleted.
policy-delete-effect = This can change the access that applications get from now on.
policy-delete-title = Delete this policy?
policy-loses =
    { $count ->
        [one] 1 user will lose these scopes, unless another policy permits them.
       *[other] { $number } users will lose these scopes, unless another policy permits them.
    }
policy-gains =
    { $count ->
        [one] 1 user will gain these scopes, if another policy permits them.
       *[other] { $number } users will gain these scopes, if another policy permits them.
    }
policy-more-than = More than { $number }
policy-last = No permit policy will remain, so users will get only the scope openid.

# Scopes.
policy-scopes-intro = Users see these descriptions when an application requests a scope.
policy-scopes-add = Add a scope
policy-scopes-count =
    { $count ->
        [0] No matching scopes
        [one] 1 scope
       *[other] { $number } scopes
    }
policy-scopes-search = Find a scope
policy-scopes-file = scopes
policy-scope-restricted = Only administrators can assign it to applications.
policy-scope-default = New applications get it by default.
policy-scope-path = It takes a path.
policy-scope-plain = Applications get this scope only when you assign it.
policy-scope-new-title = New scope
policy-scope-value = Scope name
policy-scope-value-hint = The name that applications request, such as beam.control.
policy-scope-text = Description
policy-scope-text-hint = Shown on the consent page after “It can”, for example: move the beam.
policy-scope-save = Save the scope
policy-scope-delete = Delete the scope
policy-scope-usual = Restore the defaults
policy-scope-delete-title = Delete { $scope }?
policy-scope-delete-text = It can no longer be given to applications. Those that have it keep it, and users see its name instead of the description.
policy-scope-bad-value = Use only ASCII letters, digits and punctuation in a scope, without spaces.
policy-scope-power = This prefix is reserved for administrative scopes. Choose another name.
policy-scope-taken = This scope already exists.
policy-scope-bad-path = Enter the name without a path, such as storage.read.
policy-scope-openid = The scope openid cannot be restricted, because sign-in requires it.
policy-scope-bad-text = The description is too long or contains invisible characters.
policy-scope-either = A restricted scope cannot be a default scope.
policy-scope-too-many = The limit of scopes has been reached. Delete a scope first.
policy-scope-done = Saved: { $scope }
policy-scope-done-deleted = Deleted: { $scope }

# Token exchange policies.
policy-exchange-intro = A service can exchange a user’s token for one of its own, to act for that user, only if a policy permits it. The most specific policy applies. Between equally specific policies, deny wins.
policy-exchange-all-may = Every application may exchange tokens of { $from }.
policy-exchange-all-not = No application may exchange tokens of { $from }.
policy-exchange-one-may = { $to } may exchange tokens of { $from }.
policy-exchange-one-not = { $to } may not exchange tokens of { $from }.
policy-exchange-with-may = Applications with { $to } may exchange tokens of { $from }.
policy-exchange-with-not = Applications with { $to } may not exchange tokens of { $from }.
policy-exchange-any = any application
policy-exchange-with = applications with { $scope }
policy-exchange-only = Only for { $what }.
policy-exchange-but = Not for { $what }.
policy-exchange-nothing = No scope is permitted.
policy-exchange-search = Application or scope
policy-exchange-none = There is no policy yet, so no token is exchanged.
policy-exchange-heading = Token exchange policy
policy-exchange-new-title = New token exchange policy
policy-exchange-to = Exchanging application
policy-exchange-to-hint = The service that receives the tokens. Leave empty for any application.
policy-exchange-from = Original application
policy-exchange-from-hint = The application that users sign in to. Leave empty for any application.
policy-exchange-denied = A deny policy applies to all scopes. Leave this field empty.
policy-exchange-delete-may = These exchanges will be denied unless another policy permits them. Tokens that were already issued remain valid.
policy-exchange-delete-not = These exchanges will succeed if another policy permits them.

# The page that explains why a user gets a scope.
policy-explain-user = User
policy-explain-user-hint = Leave empty if the application requests a token for itself.
policy-explain-application = Application
policy-explain-which = Choose an application.
policy-explain-scopes = Requested scopes
policy-explain-scopes-hint = Separated by spaces. Leave empty for the application's default scopes.
policy-explain-submit = Check
policy-explain-all = { $name } gets all requested scopes.
policy-explain-some = { $name } gets some of the requested scopes.
policy-explain-nothing = { $name } gets none of the requested scopes.
policy-explain-no-token = { $name } gets no token at all.
policy-explain-yes-rule = { $scope }: yes. { $rule }
policy-explain-no-rule = { $scope }: no. { $rule }
policy-explain-document = The metadata document of the application is invalid, gone or no longer allowed.
policy-explain-owner = The application has no active owner.
policy-explain-owners-scope = { $scope }: no. The application has no active owner.
policy-explain-unruled = { $scope }: no. No policy allows it.
policy-explain-openid = { $scope }: yes. Everybody gets it.
policy-explain-itself = { $scope }: yes. The application has it.
policy-explain-role = { $scope }: no. This administrative scope requires a role that { $name } does not have.
policy-explain-not-held = { $scope }: no. The application may not request it, so the whole request fails.
policy-explain-not-member = { $scope }: no. It requires membership of that group, so the whole request fails.
policy-explain-malformed = { $scope }: no. It is not a valid scope, so the whole request fails.
policy-explain-suspended-application = The application is suspended.
policy-explain-no-users = Nobody can sign in to this application.
policy-explain-not-itself = This application cannot request a token for itself.
policy-explain-suspended = The account is suspended.
policy-explain-ended = The account has expired.
policy-explain-password = A new password has to be chosen first.
policy-explain-unsigned = The acceptable use policy has to be signed first.
policy-explain-factor = The user has to sign in with a second factor first.
policy-explain-restricted = Access is restricted, and they have none of the required groups or roles.
policy-explain-profile = The profile has to be completed first.
policy-explain-too-large = The token would be too large: ask for fewer scopes.
policy-explain-custom-claim = A custom claim cannot be computed.
policy-block-parents = Also deny parent folders
policy-block-parents-hint = Otherwise, storage.read:/ still gives access to a denied folder such as /secret.
policy-block-parents-unfit = This applies only to a policy that denies a folder with everything below.
policy-parents-blocked = The folders above are denied too.
policy-attribute = Only with this attribute
policy-attribute-hint = Enter a name and a value, such as site=cern.
policy-only-with = Only with the attribute { $attribute }.
policy-section-intro = Control what users and applications may do.
policy-all-roles = All application roles
policy-danger = Danger zone
policy-cancel = Cancel
policy-group = Group
policy-scope-clients = Applications that have it: { $list }.
referrers-kept = Used by: { $list }.
policy-explain-intro = Shows whether a user can use an application, which scopes they get, and why. No token is issued.
policy-explain-admits-group = { $application } admits members of { $name }.
policy-explain-admits-role = { $application } admits users with the role { $name }.
policy-explain-admits-none = { $application } admits no group or role yet.
policy-explain-proxy = { $name } is denied by forward authentication.
policy-explain-proxy-name = A scope policy denies the scope profile, which the application needs for the username.
policy-explain-proxy-groups = The user's groups do not fit into a header. Remove the scope groups from the application, or the user from some groups.
app-policies-rules = Policy text
app-policies-affected =
    { $count ->
        [one] { $number } user would gain or lose access.
       *[other] { $number } users would gain or lose access.
    }
app-policies-partial = Not all users could be checked in time, so there may be more.
app-policies-active = Active
app-policies-open = Open policies
app-policies-none = No application has Cedar policies yet
app-policies-none-text = Choose an application to start from a working example.
app-policies-empty = This application has no policies, so all its requests for decisions are denied.
app-policies-example = The editor starts with a working example. Adapt it: nothing applies until you save.
app-policies-names = Available in policies
app-policies-line = The line reads: { $text }
app-policies-try = Try a request
app-policies-try-intro = Shows the decision that the application gets from its saved policies.
app-policies-action = Resource type and action
app-policies-resource = Resource ID
app-policies-properties = Resource properties (JSON)
app-policies-context = Context (JSON)
app-policies-bad-json = Enter a JSON object: { $reason }
app-policies-permitted = Permitted for { $name }
app-policies-denied = Denied for { $name }
app-policies-inactive = The user cannot sign in.
app-policies-unfit = The request does not match the schema.
app-policies-forbidden = A forbid policy applies.
app-policies-forbid-failed = A forbid policy could not be evaluated.
app-policies-not-permitted = No permit policy applies.
app-policies-forbidden-by = Forbidden by { $name }.
app-policies-failed-policy = { $name } could not be evaluated. A property may be missing.
app-policies-by-role = The role { $name } would permit it.
app-policies-by-group = Membership of { $name } would permit it.
policy-numbered = Scope policy { $number }
policy-choose-user = Choose a user.
app-policies-roles = Roles
app-policies-start = Write policies for an application
policy-all-scopes = All scopes
policy-badge-restricted = Restricted
policy-badge-default = Default
policy-badge-path = With path
