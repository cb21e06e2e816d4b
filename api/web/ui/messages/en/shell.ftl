# The layout shared by all pages.
shell-logo = Logo of { $organisation }
shell-errors = Please check this:
shell-try-later = Too many attempts. Try again in { $duration }.
shell-expired = This form had expired. Please enter your password again.
shell-busy = There is much to do right now. Please try again in a moment.
shell-failed = Error:
list = { $items } and { $last }
shell-help = Help
shell-returning = Back to the application
shell-return = Continue
shell-privacy = Privacy
shell-support = the help desk
shell-languages = Language
shell-optional = optional
