# Compares: the commands of the course.
