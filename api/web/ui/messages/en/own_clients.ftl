# Clients that have access to the user's account, and clients that the user registered.
own-applications-title = Your applications
own-applications-count =
    { $count ->
        [0] No application can use your account
        [one] 1 application can use your account
       *[other] { $count } applications can use your account
    }
own-applications-since = Allowed
own-applications-until = Until
own-applications-last-login = Last sign-in:
own-applications-permissions = Permissions
own-applications-no-access = No lasting access
own-applications-delete-heading = Delete application
own-applications-once = It keeps the access that you gave it once. It asks again the next time.
own-applications-preapproved = Your organisation has approved it, so it did not have to ask.
own-applications-more = More applications have access. They appear here as you remove these.
own-applications-revoke = Remove access
own-applications-revoke-name = Remove access of { $name }
own-applications-revoke-title = Remove the access of { $name }?
own-applications-revoke-now = { $name } can no longer see or do anything in your name.
own-applications-revoke-later = If you sign in there again, { $name } has to ask you first.
own-applications-revoke-preapproved = If you sign in there again, { $name } gets access without asking, because { $organisation } has approved it.
own-applications-revoked = { $name } has no access to your account any more.
own-applications-revoked-all = This application has no access to your account any more.

own-applications-own = Applications that you own
own-applications-own-none = Register your own application to let people sign in to it with their account.
own-applications-new = New application
own-applications-suspended = Suspended by an administrator
own-applications-ends = Will be deleted on { $day } unless it is used
own-applications-create = Create application
own-applications-create-after = The next page shows its client ID and secret.
own-applications-created = { $name } is ready
own-applications-created-before = This application has already been created, and its secret was shown then. If you have lost it, generate a new one.
own-applications-form-used = This form has already created an application, which was deleted or has other owners now. You can add a new one.
own-applications-left-out = Only an administrator can allow it to ask for this: { $scopes }
own-applications-full = You own 100 applications, which is the maximum. Delete one that is no longer used.
own-applications-closed = Applications can't be registered here. Ask an administrator for one.

own-applications-try = Preview token
own-applications-save = Save
own-applications-saved = Saved.
own-applications-credentials = Credentials
own-applications-secret = New secret…
own-applications-secret-title = A new secret for { $name }?
own-applications-secret-text = The current secret of { $name } stops working immediately. Users cannot sign in there until it has the new one.
own-applications-secret-submit = Generate a new secret
own-applications-secret-created = The new secret of { $name }
own-applications-delete = Delete
own-applications-delete-title = Delete { $name }?
own-applications-delete-users =
    { $count ->
        [0] Nobody uses it.
        [one] 1 person uses it, and can't sign in there any more.
       *[other] { $count } people use it, and can't sign in there any more.
    }
own-applications-delete-many = More than 1,000 people use it, and can't sign in there any more.
own-applications-delete-unknown = Its users can no longer sign in to it.
own-applications-delete-text = This cannot be undone: if you register { $name } again, it gets a new client ID.
own-applications-deleted = { $name } is deleted.
own-applications-gone = This application is deleted.
