# The layout shared by all pages.
shell-logo = Logo : { $organisation }
shell-errors = À vérifier :
shell-try-later = Trop de tentatives. Réessayez dans { $duration }.
shell-expired = Ce formulaire avait expiré. Saisissez de nouveau votre mot de passe.
shell-busy = Le service est très sollicité. Réessayez dans un instant.
shell-failed = Erreur :
list = { $items } et { $last }
shell-help = Aide
shell-returning = Retour à l’application
shell-return = Continuer
shell-privacy = Données personnelles
shell-support = l’assistance
shell-languages = Langue
shell-optional = facultatif
